// Required fields, types and enums of every overlay. Unknown fields are found by ManifestTests.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { test } from 'node:test'
import { loadAll } from 'js-yaml'

const FOLDER = `${import.meta.dirname}/../../deploy/kubernetes`

const render = (overlay) => execFileSync('kubectl', ['kustomize', `${FOLDER}/${overlay}`], { encoding: 'utf8' })

async function validate(text) {
  const objects = loadAll(text)
  assert.ok(objects.some(({ kind }) => kind === 'StatefulSet'))
  for (const object of objects) {
    const { [object.kind]: Model } = await import(`kubernetes-models/${object.apiVersion}/${object.kind}`)
    new Model(object).validate()
  }
}

for (const overlay of readdirSync(FOLDER).filter((name) => existsSync(`${FOLDER}/${name}/kustomization.yaml`))) {
  test(overlay, () => validate(render(overlay)))
}

test('addons/cache', () => validate(render('addons/cache')))

test('addons/stretch', () => validate(render('addons/stretch')))

test('a wrong type is found', () =>
  assert.rejects(validate(render('base').replace('replicas: 3', 'replicas: "3"')), /replicas/))

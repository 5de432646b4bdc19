// The parts of the messages in proto/ that the console reads.

/** The JSON mapping of Protobuf writes 64-bit integers as text. */
type Int64 = string

type NodeDefinition = {
  id: Int64, zone: string, nodeAddress: string, grpcAddress: string, httpAddress: string, storage: boolean,
  replicator: boolean, state: string, level: number, tls: boolean, standing?: { evacuation: string },
}
type NodeReport = {
  definition: NodeDefinition, alive: boolean, silence: string, silentSinceMs: Int64, uptimeMs: Int64,
  diskNearlyFull: boolean, clockOff: boolean, diskSlow: boolean, deletionsPostponed: boolean, failedLinks: Int64[],
  nextStartBlocked: boolean, version: string,
  load?: { bytes: Int64, capacityBytes: Int64, cpu: number, processors: number },
}
type ReplicaReport = {
  node: Int64, voter: boolean, problem: string,
  state?: {
    appliedIndex: Int64, lag: Int64,
    load?: { bytes: Int64, requestsPerSecond: number, hotHash: Int64 },
  },
}
type GroupReport = { group: number, lowHash: Int64, highHash: Int64, leaderNode: Int64, replicas: ReplicaReport[] }
type ClusterTask = {
  id: number, kind: string, state: string, cause: string, node: Int64, replacement: Int64, group: number, child: number,
  replicas: number, note: string, startedAtMs: Int64, startedBy: string,
}
type TaskReport = { task: ClusterTask, replicasLeft: number, bytesLeft: Int64 }
type ClusterStatus = {
  region: string, answeredBy: Int64, summary: string, complete: boolean, writable: boolean, nodes: NodeReport[],
  groups: GroupReport[], tasks: TaskReport[], indexes: { table: string, index: string, backfilledItems: Int64 }[],
}
type RegionReport = {
  definition: { name: string, stretchZones?: string[] }, reachable: boolean, problem: string,
  links: { lagMs: Int64, state?: { detached: boolean, pendingRecords: Int64 } }[],
}
type StrongTableReport = {
  table: string, state: string, witness: string,
  stretch?: { hasQuorum: boolean, reachedZones: string[], leaderZone: string },
  mirrors: { region: string, state: string, lagMs: Int64 }[],
}
type ArchiveStatus = {
  problem: string,
  tables: {
    tableName: string, recoveryPeriodDays: number, latestMs: Int64, isStale: boolean,
    schedule?: { intervalMs: Int64, keep: number, lastAtMs: Int64, firstAtMs: Int64, isIncremental: boolean },
  }[],
}
type ClusterFinding = {
  Check: string, Problem: string, Remedy: string, IsAdvice?: boolean, Nodes?: Int64[], Tables?: string[],
}
type MetricSeries = { title: string, unit: string, metric: string, section: string, values: (number | 'NaN')[] }
type NodeHistory = { node: Int64, silence: string, timesMs: Int64[], series: MetricSeries[] }

type ScalingTarget = {
  minUnits: Int64, maxUnits: Int64,
  isScaleOutSuspended: boolean, isScaleInSuspended: boolean, isScheduleSuspended: boolean,
  policies: {
    name: string, targetPercent: number, scaleOutCooldown?: number, scaleInCooldown?: number, disablesScaleIn?: boolean,
  }[],
  schedules: {
    name: string, expression: string, timeZone: string, minUnits?: Int64, maxUnits?: Int64, nextMs: Int64,
  }[],
}
type ScalingActivity = { resource: number, atMs: Int64, description: string, cause: string, failure: string }
type Consumed = { units: number, replicatedUnits: number, throttled: Int64 }
type BucketStatus = {
  limit: Int64, scaling?: ScalingTarget,
  lastHour: Consumed & { excessUnits: number, minutes: (Consumed & { startMs: Int64, limit: number })[] },
}
type ResourceStatus = {
  table: string, index: string, resource: number, mode: string, refuseEvery: number, isOnDemand: boolean,
  reads: BucketStatus, writes: BucketStatus,
}
type CapacityStatus = {
  mode: string, unreachableNodes: Int64[], unreachableGroups: number[],
  resources: ResourceStatus[], activities: ScalingActivity[],
}
type HotKey = {
  index: string, partitionKey: string[], sortKey: string[], isCut: boolean, requests: Int64, overcount: Int64,
  group: number, leaderNode: Int64,
}

type PatternShape = {
  operation: string, kind: string, table: string, index: string, isConsistent: boolean, keyCondition: string,
  condition: string, update: string, projection: string,
}
type RequestCosts = {
  readUnits: number, writeUnits: number, itemsRead: Int64, itemsReturned: Int64, itemsWritten: Int64,
}
type AccessPattern = RequestCosts & {
  shape: PatternShape, requests: Int64, errors: Record<string, Int64>, totalMicroseconds: Int64,
  medianMicroseconds: Int64, p99Microseconds: Int64, isTableDeleted: boolean,
}
type PatternFinding = {
  kind: string, table: string, index: string, shape?: PatternShape, fromMs: Int64, toMs: Int64, evidence: string,
  remedy: string, updateTable: string, isTableDeleted: boolean,
}
type AccessPatterns = {
  patterns: AccessPattern[], totalPatterns: number, totalRequests: Int64, findings: PatternFinding[],
  totalFindings: number, sinceMs: Int64, droppedRequests: Int64, unreachableNodes: Int64[], uncountingNodes: Int64[],
  lateNodes: Int64[], hasHiddenTables: boolean,
}
type RecentRequest = RequestCosts & {
  number: Int64, timeMs: Int64, operation: string, tables: string[], shapes: PatternShape[], microseconds: Int64,
  error: string, message: string,
}
type RecentRequests = { isRecorded: boolean, requests: RecentRequest[] }

type ProtoValue = { s?: string, n?: string, b?: string, bool?: boolean, null?: boolean, m?: ProtoItem }
  & { l?: { values: ProtoValue[] } } & Partial<Record<'ss' | 'ns' | 'bs', { values: string[] }>>
type ProtoItem = { values: Record<string, ProtoValue> }
type ItemChanges = {
  fromMs: Int64, toMs: Int64, before?: ProtoItem, changes: { timeMs: Int64, item?: ProtoItem }[], omitted: Int64,
}
type RewindWindow = { tableName: string, fromMs: number, toMs: number }
type RewindAim = { filter: string, names?: Record<string, string>, values?: Item, attributes: string[] }
type RewindEntry = RewindClass & { key: ProtoItem, difference?: { current?: ProtoItem, restored?: ProtoItem } }
type RewindClass = { effect: string, outcome: string }
type RewindSummary = {
  counts: (RewindClass & { items: Int64 })[], entries: RewindEntry[], isGlobal: boolean, isComplete: boolean,
  unchangedAttributes: string[],
}
type Job = {
  id: { createdAtMs: Int64, number: number }, phase: string, failureMessage: string, time: Int64,
  table: { tableUuid: string, recoveryPeriodDays: number, recoveryWindow?: { since: Int64 } },
  backup?: { keepsHistory: boolean },
  delay: string, parts: { isDone: boolean, items: Int64 }[], restore?: { targetName: string },
  rewind?: { fromMs: Int64, toMs: Int64, aim?: { filter: string, attributes: string[] } },
}

type AccessRecord = {
  name: string, document: string, policies: string[], inlinePolicies: Record<string, string>, boundary: string,
  groups: string[], tags: Record<string, string>, changedAtMs: Int64,
}
type KeyReport = { keyId: string, user: string, disabled: boolean, secretLost: boolean, createdAtMs: Int64 }
type AccessMethod = 'ChangeAccess' | 'CreateKey' | 'DisableKey' | 'EnableKey' | 'DeleteKey'
type AccessChangeResponse = { unawareNodes: Int64[], warnings: string[], key?: KeyReport, secret: string }
type StatementPlan = {
  Mistake?: string, MistakeAt?: number, ReadsEverything?: boolean, Writes?: boolean, KeyAttributes?: string[],
  TableName: string, Key?: Item,
}

type ClusterResponses = Record<AccessMethod, AccessChangeResponse> & {
  AccessPatterns: AccessPatterns,
  BeginAimedRewind: { jobs: Job[] },
  BeginRestore: { jobs: Job[] },
  BeginRewind: { jobs: Job[] },
  CapacityStatus: CapacityStatus,
  CheckAccess: {
    allowed: boolean, summary: string, context: { key: string, value: string }[],
    statements: { policy: string, statement: string, effect: string, mismatch: string }[],
  },
  ArchiveStatus: ArchiveStatus,
  CheckPermission: { Denial?: string },
  ClusterStatus: ClusterStatus,
  ExamineCluster: { Findings?: ClusterFinding[] },
  ExplainStatement: StatementPlan,
  HeatMap: { minutes: { startMs: Int64, requests: Int64[] }[], unreachableNodes: Int64[] },
  HotKeys: { keys: HotKey[], total: Int64, unreachableNodes: Int64[] },
  ListAccess: { records: AccessRecord[] },
  ListJobs: { jobs: Job[] },
  ListKeys: { keys: KeyReport[] },
  MetricHistory: { nowMs: Int64, nodes: NodeHistory[] },
  ReadHistory: ItemChanges,
  ReadAimedRewind: RewindSummary,
  ReadRewind: RewindSummary,
  RecentRequests: RecentRequests,
  RegionStatus: { regions: RegionReport[], strongTables?: StrongTableReport[] },
  ResetPatterns: { unreachableNodes: Int64[] },
}

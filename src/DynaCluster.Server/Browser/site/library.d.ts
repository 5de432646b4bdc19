/** A function that is written inside a template is checked as an event handler. */
type Slot = ((event: FieldEvent) => unknown) | NonNullable<unknown> | null | undefined
type Setter<T> = (next: T | ((before: T) => T)) => void

export function html(strings: TemplateStringsArray, ...values: Slot[]): object
export function render(tree: View, parent: Element): void
export function useState<T>(first: T | (() => T)): [T, Setter<T>]
export function useRef<T>(first: T): { current: T }
export function useMemo<T>(compute: () => T, inputs: unknown[]): T
export function useEffect(effect: () => unknown, inputs?: unknown[]): void
export function useLayoutEffect(effect: () => unknown, inputs?: unknown[]): void

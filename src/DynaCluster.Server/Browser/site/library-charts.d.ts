// The exports of library-charts.js, and the input of its build.
export { default as uPlot } from 'uplot'

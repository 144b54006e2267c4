namespace OrleansMl.Benchmarks.Overhead;

/// <summary>The measurements of one <see cref="StreamingChild"/>.</summary>
/// <param name="IsStreamed">Whether the run reported that it streamed its rows.</param>
/// <param name="CpuSeconds">Loading, training, scoring and the leakage checks.</param>
/// <param name="StepCpuSeconds">From the first report of progress to the last completed step.</param>
/// <param name="PeakMiB">The peak resident memory of the process.</param>
/// <param name="Accuracy">On the test split.</param>
/// <param name="TestRows">The test rows that were scored.</param>
internal sealed record StreamingResult(
    bool IsStreamed,
    double CpuSeconds,
    double StepCpuSeconds,
    double PeakMiB,
    double Accuracy,
    long TestRows
);

using System.Diagnostics;
using System.Globalization;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Platform;
using OrleansMl.Services.History;

namespace OrleansMl.Hosting.History;

/// <summary>Samples the utilization and memory of this silo's GPUs with <c>nvidia-smi</c>, if it is installed.</summary>
/// <remarks>A separate process is used because a failing driver can crash or hang its caller.</remarks>
internal sealed class GpuSource(string silo, string? searchPath, TimeProvider time) : IHistorySource
{
    private const string Usage = "index,utilization.gpu,memory.used,memory.total";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private readonly string? _program = (searchPath ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(folder =>
            Path.Combine(folder, OperatingSystem.IsWindows() ? "nvidia-smi.exe" : "nvidia-smi")
        )
        .FirstOrDefault(File.Exists);

    private DateTimeOffset _retryAt;

    public async Task<IReadOnlyList<HistorySample>> SampleAsync(
        DateTimeOffset start,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (_program is null || now < _retryAt)
            return [];

        // A process that is stuck in the driver cannot be killed, so a failure must not be repeated at every sample.
        _retryAt = now + RetryDelay;
        var output = await QueryAsync(_program, Usage, cancellationToken);
        _retryAt = default;
        return [new HistorySample(HistoryScope.Silo, silo, start, now, Parse(output))];
    }

    /// <summary>Returns each GPU's memory in bytes, by device name; empty without <c>nvidia-smi</c>.</summary>
    public async Task<Dictionary<string, long>> ReadMemoryAsync(CancellationToken cancellationToken)
    {
        var output = _program is null ? "" : await QueryAsync(_program, Usage, cancellationToken);
        return output
            .Split('\n')
            .Select(line => line.Split(',', StringSplitOptions.TrimEntries))
            .Where(cells => cells.Length == 4)
            .ToDictionary(
                cells => $"cuda:{cells[0]}",
                cells => (long)(Number(cells[3]) ?? 0) << 20,
                StringComparer.Ordinal
            );
    }

    /// <summary>Returns each GPU's device name, and its model, memory and driver; empty without <c>nvidia-smi</c>.</summary>
    public async Task<List<(string Device, string Description)>> DescribeAsync(
        CancellationToken cancellationToken
    )
    {
        var output = _program is null
            ? ""
            : await QueryAsync(
                _program,
                "index,memory.total,driver_version,name",
                cancellationToken
            );
        return
        [
            .. output
                .Split('\n')
                .Select(line => line.Split(',', 4, StringSplitOptions.TrimEntries))
                .Where(cells => cells.Length == 4)
                .Select(cells =>
                    ($"cuda:{cells[0]}", $"{cells[3]} ({cells[1]} MiB, driver {cells[2]})")
                ),
        ];
    }

    /// <summary>Reads one line per GPU. Values that a GPU does not report, such as <c>[N/A]</c>, are omitted.</summary>
    internal static HistoryValues Parse(string output)
    {
        var values = new HistoryValues();
        foreach (var line in output.Split('\n'))
        {
            if (
                line.Split(',', StringSplitOptions.TrimEntries)
                is not [var index, var percent, var used, var total]
            )
                continue;

            if (Number(percent) / 100 is { } utilization)
                values.Measure(HistoryField.Gpu, utilization, $"cuda:{index}");
            if (Number(used) / Number(total) is { } memory)
                values.Measure(HistoryField.GpuMemory, memory, $"cuda:{index}");
        }
        return values;
    }

    private static double? Number(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private async Task<string> QueryAsync(
        string program,
        string fields,
        CancellationToken cancellationToken
    )
    {
        string[] arguments = [$"--query-gpu={fields}", "--format=csv,noheader,nounits"];
        var (exitCode, output, _) = await ChildProcess.RunAsync(
            new ProcessStartInfo(program, arguments),
            Timeout,
            time,
            cancellationToken
        );
        return exitCode == 0
            ? output
            : throw new InvalidOperationException(
                $"{program} exited with code {exitCode}: {output.Trim()}"
            );
    }
}

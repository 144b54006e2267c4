using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Services.History;

namespace OrleansMl.Hosting.History;

/// <summary>Samples this silo's CPU, memory and disk.</summary>
internal sealed class SiloResourceSource(string silo, string dataDirectory, MachineUsage machine)
    : IHistorySource
{
    private (double Busy, double Available) _cpu = machine.ReadCpu();

    public Task<IReadOnlyList<HistorySample>> SampleAsync(
        DateTimeOffset start,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var values = new HistoryValues();
        var before = _cpu;
        _cpu = machine.ReadCpu();
        if (_cpu.Available - before.Available is > 0 and var available)
            values.Measure(
                HistoryField.Cpu,
                Math.Clamp((_cpu.Busy - before.Busy) / available, 0, 1)
            );

        var (used, total) = machine.ReadMemory();
        values
            .Measure(HistoryField.Memory, used / total)
            .Measure(HistoryField.MemoryBytes, used)
            .Measure(HistoryField.MemoryTotalBytes, total);

        // As in df, space that is reserved for the superuser is neither used nor free.
        var drive = new DriveInfo(dataDirectory);
        double free = drive.AvailableFreeSpace;
        double occupied = drive.TotalSize - drive.TotalFreeSpace;
        values
            .Measure(HistoryField.Disk, occupied / (occupied + free))
            .Measure(HistoryField.DiskFreeBytes, free);

        return Task.FromResult<IReadOnlyList<HistorySample>>([
            new(HistoryScope.Silo, silo, start, now, values),
        ]);
    }
}

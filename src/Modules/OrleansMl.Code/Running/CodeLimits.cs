using OrleansMl.Code.Processes;
using OrleansMl.Core.Documents;

namespace OrleansMl.Code.Running;

/// <summary>An attempt's limits. Each check returns a description of the violation, or null.</summary>
internal sealed record CodeLimits(TimeSpan Time, long MemoryBytes, int Processes, long DiskBytes)
{
    public string? CheckTime(TimeSpan elapsed) =>
        elapsed > Time
            ? $"The code exceeded its time limit of {DurationText.Format(Time)} and was stopped. Raise 'timeout'. Its maximum is set by the silo option Code:MaxSeconds."
            : null;

    public string? CheckProcesses(ProcessTree tree)
    {
        var processes = tree.Scan();
        if (processes.Count > Processes)
            return $"The code exceeded the limit of {Processes} processes (Code:MaxProcesses) and was killed.";

        if (processes.Sum(process => process.ResidentBytes) <= MemoryBytes)
            return null;
        return ProcessTree.MeasureMemory(processes) is var used && used > MemoryBytes
            ? DescribeMemoryKill($"; it used {ByteSize.Format(used)}")
            : null;
    }

    public string DescribeMemoryKill(string detail) =>
        $"The code exceeded its memory limit of {ByteSize.Format(MemoryBytes)} and was killed{detail}. Raise 'memory'. Its maximum is set by the silo option Code:MaxMemoryBytes.";

    public string? CheckDisk(CodeFolders folders)
    {
        long bytes = 0;
        try
        {
            foreach (var file in folders.Writable.SelectMany(CodeFolders.List))
                bytes += file.Bytes;
        }
        catch (IOException)
        {
            // The code removed a folder during the scan; what was counted is a lower bound.
        }

        return bytes > DiskBytes
            ? $"The code's files exceeded the limit of {ByteSize.Format(DiskBytes)} (Code:MaxDiskBytes); it wrote {ByteSize.Format(bytes)}. Its outputs were not stored."
            : null;
    }
}

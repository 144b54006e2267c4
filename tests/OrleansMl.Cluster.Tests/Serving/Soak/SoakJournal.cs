using System.Globalization;

namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>Logs timestamped events to the console and a file. Thread-safe.</summary>
internal sealed class SoakJournal : IDisposable
{
    private readonly Lock _gate = new();
    private readonly StreamWriter _file;
    private readonly TimeProvider _time;
    private readonly long _started;

    public SoakJournal(string path, TimeProvider time)
    {
        (_time, _started) = (time, time.GetTimestamp());
        _file = new StreamWriter(path) { AutoFlush = true };
    }

    public void Note(string what)
    {
        var at = _time.GetElapsedTime(_started);
        var line = string.Create(CultureInfo.InvariantCulture, $"{at:mm\\:ss\\.f} {what}");
        lock (_gate)
        {
            _file.WriteLine(line);
            // Bypass the test platform, which buffers output until the test ends.
            Console.Out.WriteLine(line);
            Console.Out.Flush();
        }
    }

    public void Dispose() => _file.Dispose();
}

using System.Buffers;
using System.Text;
using OrleansMl.Core.Documents;

namespace OrleansMl.Code.Running;

/// <summary>An attempt's output as UTF-8. It only grows, so a reader's position stays valid. Thread-safe.</summary>
public sealed class CodeLog(int maxBytes)
{
    /// <summary>The maximum size of one read.</summary>
    internal const int PageBytes = 256 << 10;

    private const int TailCharacters = 16_000;
    private const int MaxLineLength = 300;

    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly StringBuilder _tail = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isFull;

    internal int Length
    {
        get
        {
            lock (_lock)
                return _bytes.WrittenCount;
        }
    }

    /// <summary>Appends text. Beyond the limit, only the latest text is kept, and it is appended when the attempt ends.</summary>
    public void Write(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        lock (_lock)
        {
            if (!_isFull && _bytes.WrittenCount + Encoding.UTF8.GetByteCount(text) <= maxBytes)
            {
                Append(text);
                return;
            }

            if (!_isFull)
                Note(
                    $"The output exceeds {ByteSize.Format(maxBytes)} (Code:MaxLogBytes). Further output is omitted, except for the last lines, which are shown when the code ends."
                );
            _isFull = true;
            _tail.Append(text);
            _tail.Remove(0, Math.Max(0, _tail.Length - TailCharacters));
        }
    }

    /// <summary>Appends a message of the cluster on a line of its own.</summary>
    public void Note(string message)
    {
        lock (_lock)
            Append(
                _bytes.WrittenSpan is [] or [.., (byte)'\n']
                    ? $"[oml] {message}\n"
                    : $"\n[oml] {message}\n"
            );
    }

    /// <summary>Decodes up to <see cref="PageBytes"/> without splitting a character, and returns the number of bytes used.</summary>
    internal static (string Text, int Bytes) DecodePage(ReadOnlySpan<byte> utf8)
    {
        var length = Math.Min(utf8.Length, PageBytes);
        while (length > 0 && length < utf8.Length && (utf8[length] & 0xC0) == 0x80)
            length--;
        return (Encoding.UTF8.GetString(utf8[..length]), length);
    }

    /// <summary>Appends the text that was held back because of the limit.</summary>
    internal void Complete()
    {
        lock (_lock)
        {
            Append(_tail.ToString());
            _tail.Clear();
        }
    }

    /// <summary>Returns the text after a position, and the next position.</summary>
    internal (string Text, int Offset) Read(int offset)
    {
        var all = ToMemory().Span;
        var (text, bytes) = DecodePage(all[Math.Min(offset, all.Length)..]);
        return (text, offset + bytes);
    }

    /// <summary>Completes when there is text after a position.</summary>
    internal Task WaitAsync(int offset)
    {
        lock (_lock)
            return _bytes.WrittenCount > offset ? Task.CompletedTask : _changed.Task;
    }

    internal ReadOnlyMemory<byte> ToMemory()
    {
        lock (_lock)
            return _bytes.WrittenMemory;
    }

    /// <summary>Returns the last line of the code's output that starts with a prefix; for a Python error, this is the exception.</summary>
    internal string? FindLastLine(string prefix)
    {
        var all = ToMemory().Span;
        var line = Encoding
            .UTF8.GetString(all[Math.Max(0, all.Length - TailCharacters)..])
            .Split(
                ['\n', '\r'],
                StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
            )
            .LastOrDefault(line =>
                line.StartsWith(prefix, StringComparison.Ordinal)
                && !line.StartsWith("[oml]", StringComparison.Ordinal)
                && OrleansMl.Code.Processes.ContainerEngine.IsMessage(line[prefix.Length..])
            );
        return line?[prefix.Length..Math.Min(line.Length, MaxLineLength)];
    }

    /// <summary>Returns whether the end of the output shows an uncaught Python exception.</summary>
    internal bool EndsWithTraceback()
    {
        var all = ToMemory().Span;
        return all[Math.Max(0, all.Length - TailCharacters)..]
                .IndexOf("Traceback (most recent call last)"u8) >= 0;
    }

    private void Append(string text)
    {
        if (text.Length == 0)
            return;

        Encoding.UTF8.GetBytes(text, _bytes);
        _changed.SetResult();
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

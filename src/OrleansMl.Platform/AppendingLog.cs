namespace OrleansMl.Platform;

/// <summary>A log file that other processes may extend or truncate. <see cref="FileMode.Append"/> finds the end only once.</summary>
internal sealed class AppendingLog(string path) : FileStream(path, CreateOptions())
{
    // In a derived class, the overload for spans calls this one.
    public override void Write(byte[] buffer, int offset, int count)
    {
        try
        {
            Seek(0, SeekOrigin.End);
            base.Write(buffer, offset, count);
        }
        catch (IOException)
        {
            // A full disk must not fail the caller or end the logging thread.
        }
    }

    private static FileStreamOptions CreateOptions()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return options;
    }
}

using System.IO.Enumeration;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace OrleansMl.Code.Running;

/// <summary>An attempt's folders. A sandbox or container sees them under the same paths.</summary>
public sealed class CodeFolders
{
    // O_RDONLY | O_NONBLOCK | O_CLOEXEC on Linux.
    private const int ReadWithoutBlocking = 0x800 | 0x80000;

    private const UnixFileMode OwnerOnly =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly EnumerationOptions Everything = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.None,
        MaxRecursionDepth = 256,
    };

    /// <summary>Creates the folders below a path that contains no symbolic links.</summary>
    internal CodeFolders(string root)
    {
        Root = root;
        foreach (var folder in Writable.Append(Data))
            Directory.CreateDirectory(folder);
    }

    /// <summary>The code, which is also the working directory.</summary>
    public string Code => Path.Combine(Root, "code");

    /// <summary>The declared datasets.</summary>
    public string Data => Path.Combine(Root, "data");

    /// <summary>The files that become the task's outputs.</summary>
    public string Outputs => Path.Combine(Root, "outputs");

    /// <summary>The files that the next attempt gets.</summary>
    public string Checkpoint => Path.Combine(Root, "checkpoint");

    /// <summary>Temporary files.</summary>
    public string Temp => Path.Combine(Root, "tmp");

    /// <summary>The file to which the code can write its results as a JSON object.</summary>
    public string ResultsFile => Path.Combine(Temp, "oml-results.json");

    internal string Root { get; }

    internal string Home => Path.Combine(Root, "home");

    /// <summary>The <c>/dev/shm</c> that a silo's sandboxed workers share. As a folder, it counts towards the disk limit; a memory file system would escape all limits.</summary>
    internal string SharedMemory => Path.Combine(Root, "shm");

    /// <summary>The files and sockets of a restricted network, which the code cannot see.</summary>
    internal string Network => Path.Combine(Root, "net");

    /// <summary>The code's <c>/etc/hosts</c> in a restricted network.</summary>
    internal string HostsFile => Path.Combine(Root, "hosts");

    internal IEnumerable<string> Writable => [Code, Outputs, Checkpoint, Temp, Home, SharedMemory];

    /// <summary>Opens a file that the code may have replaced, without following a link to the silo's own files.</summary>
    /// <exception cref="IOException">The file does not exist, or its path contains a symbolic link.</exception>
    public Stream OpenRead(string path)
    {
        if (!OperatingSystem.IsLinux())
            throw new PlatformNotSupportedException("Scripts and notebooks run only on Linux.");

        var file = new FileInfo(path);
        if (file.LinkTarget is not null || !path.StartsWith(Root, StringComparison.Ordinal))
            throw new IOException($"'{path}' is a symbolic link, or outside the task's folders.");

        // Named pipes and sockets have no length either, and opening a pipe would block.
        if (file.Length == 0)
            return Stream.Null;

        // Opening by path would lock the file, which makes HDF5 fail when the code rewrites it.
        var descriptor = Open(Encoding.UTF8.GetBytes($"{path}\0"), ReadWithoutBlocking);
        if (descriptor < 0)
            throw new IOException(
                $"'{path}' cannot be read: {Marshal.GetLastPInvokeErrorMessage()}"
            );

        var stream = new FileStream(
            new SafeFileHandle(descriptor, ownsHandle: true),
            FileAccess.Read
        );
        if (stream.CanSeek && GetRealPath(stream) == path)
            return stream;

        stream.Dispose();
        throw new IOException(
            $"'{path}' cannot be read: the file was replaced while it was being opened, or its path contains a symbolic link."
        );
    }

    /// <summary>Returns the path of an open file as the kernel resolved it.</summary>
    [SupportedOSPlatform("linux")]
    internal static string? GetRealPath(FileStream stream) =>
        new FileInfo($"/proc/self/fd/{stream.SafeFileHandle.DangerousGetHandle()}").LinkTarget;

    /// <summary>Lists a folder's files and symbolic links at any depth, without following the links.</summary>
    internal static IEnumerable<AttemptFile> List(string folder) =>
        new FileSystemEnumerable<AttemptFile>(
            folder,
            (ref entry) =>
                new AttemptFile(
                    entry.ToFullPath(),
                    entry.Length,
                    entry.LastWriteTimeUtc,
                    IsLink(ref entry)
                ),
            Everything
        )
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory || IsLink(ref entry),
            ShouldRecursePredicate = (ref entry) => !IsLink(ref entry),
        };

    /// <summary>Deletes a folder, including subfolders that the code made read-only.</summary>
    internal static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            if (!Directory.Exists(folder))
                return;
            MakeWritable(new DirectoryInfo(folder));
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void MakeWritable(DirectoryInfo folder)
    {
        if (folder.LinkTarget is not null || OperatingSystem.IsWindows())
            return;

        folder.UnixFileMode = OwnerOnly;
        foreach (var child in folder.EnumerateDirectories())
            MakeWritable(child);
    }

    private static bool IsLink(ref FileSystemEntry entry) =>
        entry.Attributes.HasFlag(FileAttributes.ReparsePoint);

#pragma warning disable SYSLIB1054 // The generated marshalling needs unsafe code, which this project does not allow.
    [SupportedOSPlatform("linux")]
    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(byte[] path, int flags);
#pragma warning restore SYSLIB1054
}

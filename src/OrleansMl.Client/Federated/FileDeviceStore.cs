namespace OrleansMl.Client.Federated;

/// <summary>
/// Stores one device's state as files in a folder. Anyone who can read the folder can act as the device, because the folder holds the
/// device's secret. Use a folder in the app's private storage.
/// </summary>
public sealed class FileDeviceStore : IDeviceStore
{
    private const UnixFileMode OwnerOnlyMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _folder;

    /// <summary>Creates a store in the given folder, and creates the folder if it does not exist.</summary>
    public FileDeviceStore(string folder)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        _folder = Path.GetFullPath(folder);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(_folder);
        else
            Directory.CreateDirectory(_folder, OwnerOnlyMode | UnixFileMode.UserExecute);
    }

    /// <inheritdoc/>
    public async ValueTask<byte[]?> ReadAsync(
        string name,
        CancellationToken cancellationToken = default
    )
    {
        var path = PathOf(name);
        return File.Exists(path) ? await File.ReadAllBytesAsync(path, cancellationToken) : null;
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default
    )
    {
        var path = PathOf(name);
        var partial = $"{path}.partial";
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            Options = FileOptions.Asynchronous,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnlyMode;
        await using (var file = new FileStream(partial, options))
        {
            await file.WriteAsync(content, cancellationToken);
            file.Flush(flushToDisk: true);
        }
        File.Move(partial, path, overwrite: true);
    }

    private string PathOf(string name) =>
        name.Length > 0
        && name[0] != '.'
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_')
            ? Path.Combine(_folder, name)
            : throw new ArgumentException(
                $"'{name}' is not a valid entry name: expected letters, digits, '.', '-' and '_'.",
                nameof(name)
            );
}

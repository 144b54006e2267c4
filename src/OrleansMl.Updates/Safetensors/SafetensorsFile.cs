using static System.FormattableString;

namespace OrleansMl.Updates.Safetensors;

/// <summary>
/// A safetensors file, read and written in full: an 8-byte header length, a JSON header with each array's type, shape and offsets, then the
/// concatenated arrays.
/// </summary>
public sealed class SafetensorsFile
{
    private readonly Dictionary<string, SafetensorsTensor> _byName;

    /// <summary>Creates a file in memory.</summary>
    /// <exception cref="ArgumentException">Two arrays have the same name, or an array's bytes don't fit its shape.</exception>
    public SafetensorsFile(
        IReadOnlyList<SafetensorsTensor> tensors,
        IReadOnlyDictionary<string, string>? metadata = null
    )
    {
        ArgumentNullException.ThrowIfNull(tensors);
        Tensors = tensors;
        Metadata = metadata ?? new Dictionary<string, string>();
        _byName = tensors.ToDictionary(t => t.Name, StringComparer.Ordinal);
        foreach (var tensor in tensors)
        {
            var expected = tensor.Shape.Aggregate(
                (long)SafetensorsTensor.SizeOf(tensor.Type),
                static (bytes, size) => checked(bytes * size)
            );
            if (tensor.Data.Length != expected)
                throw new ArgumentException(
                    Invariant(
                        $"'{tensor.Name}' has {tensor.Data.Length} bytes, but its type and shape require {expected}."
                    ),
                    nameof(tensors)
                );
        }
    }

    /// <summary>The arrays, in the file's order.</summary>
    public IReadOnlyList<SafetensorsTensor> Tensors { get; }

    /// <summary>Arbitrary string metadata.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; }

    /// <summary>Finds an array by name, or returns null.</summary>
    public SafetensorsTensor? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Gets an array by name.</summary>
    /// <exception cref="InvalidDataException">The array does not exist.</exception>
    public SafetensorsTensor Get(string name) =>
        Find(name) ?? throw new InvalidDataException($"The file has no array '{name}'.");

    /// <summary>Reads and validates a file.</summary>
    /// <exception cref="InvalidDataException">The file is not valid safetensors; the message gives the path and reason.</exception>
    public static SafetensorsFile Read(string path)
    {
        using var stream = File.OpenRead(path);
        try
        {
            return SafetensorsReader.Read(stream);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException(
                $"{Path.GetFileName(path)} is not a valid safetensors file: {error.Message}",
                error
            );
        }
    }

    /// <summary>Reads and validates a file from bytes.</summary>
    /// <exception cref="InvalidDataException">The content is not valid safetensors.</exception>
    public static SafetensorsFile Read(byte[] content)
    {
        ArgumentNullException.ThrowIfNull(content);
        using var stream = new MemoryStream(content, writable: false);
        return SafetensorsReader.Read(stream);
    }

    /// <summary>Writes the file atomically, even across a power failure, by flushing a temporary file to disk and renaming it.</summary>
    public void Write(string path)
    {
        var temporary = path + ".tmp";
        try
        {
            using (var stream = new FileStream(temporary, FileMode.Create, FileAccess.Write))
            {
                SafetensorsWriter.Write(stream, this);
                stream.Flush(flushToDisk: true);
            }
            File.Move(temporary, path, overwrite: true);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }
}

using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Validates the images of an import, and writes each new content to a pack. It holds one image at a time. Not thread-safe.</summary>
/// <param name="directory">The folder for packs.</param>
/// <param name="stored">The hashes that need not be stored again; new ones are added.</param>
/// <param name="handOver">Receives each finished pack.</param>
internal sealed class ImageCollector(
    string directory,
    HashSet<string> stored,
    DataOptions limits,
    Action<LocalImagePack> handOver,
    CancellationToken cancellationToken
) : IDisposable
{
    private const int MaxNamed = 20;
    private const int MaxProblemLength = 500;

    private readonly List<string> _problems = [];
    private ImagePackWriter? _writer;
    private byte[] _buffer = [];
    private int _packs;
    private long _rejected;
    private bool _hasImages;

    /// <summary>Receives each valid file, once the columns are known.</summary>
    public MaskInventory? Masks { get; set; }

    /// <summary>Adds a file of an archive, and returns its hash, or null if it was rejected.</summary>
    public string? Add(ArchivedFile file, string name) =>
        TryRead(file, name, ref _buffer)
            ? Add(_buffer.AsSpan(0, (int)file.Entry.Length), name, $"'{name}'")
            : null;

    /// <summary>Returns a file of an archive without adding it, or null if it was rejected.</summary>
    public byte[]? Read(ArchivedFile file, string name)
    {
        byte[] buffer = [];
        return TryRead(file, name, ref buffer) ? buffer[..(int)file.Entry.Length] : null;
    }

    /// <summary>Adds an image, and returns its hash, or null if it was rejected.</summary>
    /// <param name="file">The encoded image.</param>
    /// <param name="name">The file name to store; null derives one from the content.</param>
    /// <param name="place">Identifies the image in error messages.</param>
    public string? Add(ReadOnlySpan<byte> file, string? name, string place)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!Fits(file.Length, place))
            return null;
        var hash = ArtifactId.Of(file).Hex;
        if (!stored.Contains(hash))
        {
            try
            {
                var header = ImageDecoder.Validate(file, place);
                Store(file, name ?? $"{hash}.{header.Format}", hash);
            }
            catch (InvalidInputException error)
            {
                Reject(error.Message);
                return null;
            }
        }
        _hasImages = true;
        Masks?.AddFile(file, hash, place);
        return hash;
    }

    /// <summary>Records an unusable image. The import continues, so that one error can name several files.</summary>
    public void Reject(string problem)
    {
        if (_rejected++ < MaxNamed)
            _problems.Add(Core.Browsing.ShownCell.Shorten(problem, MaxProblemLength)!);
    }

    /// <summary>Clears the rejections before the source is read again. Stored images stay valid.</summary>
    public void Restart()
    {
        _problems.Clear();
        _rejected = 0;
    }

    /// <summary>Hands over the last pack, and returns the warnings about skipped images.</summary>
    /// <exception cref="InvalidInputException">An image was rejected and may not be skipped, or all images were rejected.</exception>
    public IReadOnlyList<string> Complete(bool skipsBadImages)
    {
        var count = Plurals.Count(_rejected, "image");
        var problems =
            string.Join(' ', _problems)
            + (_rejected > MaxNamed ? $" Only the first {MaxNamed} are listed." : "");
        if (_rejected > 0 && !(skipsBadImages && _hasImages))
            throw new InvalidInputException(
                $"{count} cannot be imported: {problems}{(_hasImages ? " To import the other images, set the import option skip-bad-images." : "")}"
            );

        ClosePack();
        return _rejected == 0 ? [] : [$"warning: skipped {count}: {problems}"];
    }

    public void Dispose() => _writer?.Dispose();

    private bool TryRead(ArchivedFile file, string name, ref byte[] buffer)
    {
        if (!Fits(file.Entry.Length, $"'{name}'"))
            return false;
        var length = (int)file.Entry.Length;
        if (buffer.Length < length)
            buffer = new byte[Math.Min(2L * length, limits.MaxBytesPerValue)];
        try
        {
            file.Read(buffer.AsSpan(0, length));
            return true;
        }
        catch (InvalidInputException error)
        {
            Reject(error.Message);
            return false;
        }
    }

    private bool Fits(long bytes, string place)
    {
        if (bytes <= limits.MaxBytesPerValue)
            return true;
        Reject(
            Invariant(
                $"{place} has {bytes:N0} bytes; the limit is {limits.MaxBytesPerValue:N0} (Data:{nameof(limits.MaxBytesPerValue)})."
            )
        );
        return false;
    }

    private void Store(ReadOnlySpan<byte> file, string name, string hash)
    {
        _writer ??= new ImagePackWriter(
            Path.Combine(directory, Invariant($"{_packs++}.pack")),
            File.Create
        );
        _writer.Add(file, name, hash);
        stored.Add(hash);

        // The content decides where a pack ends, so that importing a slightly changed folder reproduces and shares most packs.
        var uniform =
            uint.Parse(hash.AsSpan(0, 8), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            / (double)uint.MaxValue;
        if (
            uniform * limits.MaxBytesPerShard / 2 < file.Length
            || _writer.Bytes >= limits.MaxBytesPerShard
        )
            ClosePack();
    }

    private void ClosePack()
    {
        if (_writer is not null)
            handOver(_writer.Complete());
        _writer = null;
    }
}

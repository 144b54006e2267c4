using Microsoft.Win32.SafeHandles;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// A temporary file with the resized pixels of a training's image files. Tables hold only offsets into it, so memory does not grow with the
/// number of images, and folds copy no pixels. Not thread-safe.
/// </summary>
/// <param name="path">The file, which is deleted when it is closed.</param>
internal sealed class DecodedImages(string path) : IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(
        path,
        FileMode.Create,
        FileAccess.ReadWrite,
        FileShare.None,
        FileOptions.DeleteOnClose
    );
    private readonly Dictionary<(string Hash, ImageResize Resize), long> _offsets = [];
    private byte[] _buffer = [];
    private long _buffered = -1;
    private long _length;

    /// <summary>Decodes a dataset's image into memory.</summary>
    public static void Decode(
        IImageFiles files,
        string hash,
        ImageResize resize,
        Span<byte> pixels
    ) => ImageDecoder.Decode(files.Read(hash), $"the image {hash}", resize, pixels);

    /// <summary>Decodes and stores an image, and returns its offset. Equal files share an offset.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    public long Add(IImageFiles files, string hash, ImageResize resize)
    {
        if (_offsets.TryGetValue((hash, resize), out var known))
            return known;

        if (_buffer.Length < resize.Length())
            _buffer = new byte[resize.Length()];
        var pixels = _buffer.AsSpan(0, resize.Length());
        Decode(files, hash, resize, pixels);
        _buffered = Add(pixels);
        _offsets[(hash, resize)] = _buffered;
        return _buffered;
    }

    /// <summary>Stores pixels, and returns their offset.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    public long Add(ReadOnlySpan<byte> pixels)
    {
        try
        {
            RandomAccess.Write(_file, pixels, _length);
        }
        catch (IOException error)
        {
            throw new IOException(
                $"Writing decoded images to the silo's scratch directory failed after {_offsets.Count:N0} images of {pixels.Length:N0} bytes each. Free disk space, or use smaller images. {error.Message}",
                error
            );
        }

        _length += pixels.Length;
        return _length - pixels.Length;
    }

    /// <summary>Returns an image's pixels, which are valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(long offset, int length)
    {
        var pixels = _buffer.AsSpan(0, length);
        for (var done = offset == _buffered ? length : 0; done < length; )
        {
            var read = RandomAccess.Read(_file, pixels[done..], offset + done);
            done +=
                read > 0
                    ? read
                    : throw new EndOfStreamException(
                        "The temporary file of decoded images was truncated."
                    );
        }

        _buffered = offset;
        return pixels;
    }

    public void Dispose() => _file.Dispose();
}

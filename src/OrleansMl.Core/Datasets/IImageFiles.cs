namespace OrleansMl.Core.Datasets;

/// <summary>Reads the files that the cells of a dataset's image file columns refer to.</summary>
public interface IImageFiles
{
    /// <summary>Returns a file as it was imported.</summary>
    /// <param name="hash">The cell's value: the file's SHA-256 in lower-case hexadecimal.</param>
    byte[] Read(string hash);

    /// <summary>Returns a file's size in bytes.</summary>
    int LengthOf(string hash) => Read(hash).Length;
}

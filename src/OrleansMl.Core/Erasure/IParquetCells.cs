namespace OrleansMl.Core.Erasure;

/// <summary>Reads a Parquet file of unknown schema. Implemented by OrleansMl.Data.</summary>
public interface IParquetCells
{
    /// <summary>Returns whether a string or numeric cell matches. The predicate receives its column and its text. Blocks.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    bool Any(string path, Func<string, string, bool> matches);
}

namespace OrleansMl.Core.Erasure;

/// <summary>Parses a cell as the import of a text file does. Implemented by OrleansMl.Data.</summary>
public interface ICellParser
{
    /// <summary>Returns the numbers and dates that an import may have stored. A type is listed twice if the cell is ambiguous.</summary>
    IReadOnlyList<TypedValue> Parse(string cell);
}

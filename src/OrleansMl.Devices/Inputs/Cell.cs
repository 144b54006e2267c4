namespace OrleansMl.Devices.Inputs;

/// <summary>One example's value in one column, as a graph takes it.</summary>
/// <param name="Shape">The shape without the batch dimension.</param>
/// <param name="Data">The elements in the tensor's type; empty for strings.</param>
/// <param name="Strings">The elements of a string tensor.</param>
internal sealed record Cell(long[] Shape, ReadOnlyMemory<byte> Data, string[]? Strings = null)
{
    private const int Overhead = 128;

    /// <summary>The approximate memory that the cell takes.</summary>
    public long Bytes => Overhead + Data.Length + (Strings?.Sum(text => 2L * text.Length) ?? 0);
}

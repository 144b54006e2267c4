using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>One example, ready for a graph.</summary>
/// <param name="Index">The example's position in the app's collection.</param>
/// <param name="Cells">One cell for each column that the graph reads.</param>
internal sealed record EncodedRow(int Index, Cell[] Cells)
{
    /// <summary>The frozen encoder's outputs by name, if the model has one.</summary>
    public Dictionary<string, Cell>? Features { get; set; }

    public long Bytes =>
        Cells.Sum(cell => cell.Bytes) + (Features?.Values.Sum(cell => cell.Bytes) ?? 0);
}

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The range of a table's rows added by one dataset version.</summary>
internal sealed record RowPart(int Version, int Start, int Rows);

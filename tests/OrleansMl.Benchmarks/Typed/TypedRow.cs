namespace OrleansMl.Benchmarks.Typed;

/// <summary>A row of the <see cref="MixedTable"/> as an application's class.</summary>
internal class TypedRow(MixedRow row)
{
    public float N0 { get; set; } = row.Numbers[0];
    public float N1 { get; set; } = row.Numbers[1];
    public float N2 { get; set; } = row.Numbers[2];
    public float N3 { get; set; } = row.Numbers[3];
    public float N4 { get; set; } = row.Numbers[4];
    public float N5 { get; set; } = row.Numbers[5];
    public float N6 { get; set; } = row.Numbers[6];
    public float N7 { get; set; } = row.Numbers[7];
    public float N8 { get; set; } = row.Numbers[8];
    public float N9 { get; set; } = row.Numbers[9];
    public float N10 { get; set; } = row.Numbers[10];
    public float N11 { get; set; } = row.Numbers[11];
    public float N12 { get; set; } = row.Numbers[12];
    public float N13 { get; set; } = row.Numbers[13];
    public string C0 { get; set; } = row.Categories[0];
    public string C1 { get; set; } = row.Categories[1];
    public string C2 { get; set; } = row.Categories[2];
    public string C3 { get; set; } = row.Categories[3];
    public string C4 { get; set; } = row.Categories[4];
    public string C5 { get; set; } = row.Categories[5];
    public bool Label { get; set; } = row.Label;

    public static TypedRow[] Generate(int rows, int seed) =>
        [.. MixedTable.Generate(rows, seed).Select(generated => new TypedRow(generated))];
}

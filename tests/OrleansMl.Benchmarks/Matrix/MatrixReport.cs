using System.Globalization;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Flags the cells that grow with the stored state, and those that cost far more than another interface does.</summary>
internal static class MatrixReport
{
    /// <summary>The operation whose cost stands for an interface's transport.</summary>
    public const string Transport = "describe a model";

    private const double MaxOverhead = 4;

    /// <summary>Returns a row per cell, the worst first. The "peer" is the same cell with the small state.</summary>
    public static List<BenchRow> ToRows(IReadOnlyList<Cell> cells) =>
        [
            .. cells
                .Select(cell => (Cell: cell, Overhead: FindOverhead(cell, cells)))
                .OrderByDescending(each =>
                    Math.Max(
                        each.Overhead / MaxOverhead,
                        each.Cell.ReadsState ? 0 : each.Cell.Growth / Cell.MaxGrowth
                    )
                )
                .Select(each => ToRow(each.Cell, each.Overhead)),
        ];

    private static BenchRow ToRow(Cell cell, double overhead) =>
        BenchRow.Against(cell.Name, "CPU µs", cell.Large, cell.Small, largerIsBetter: false) with
        {
            Goal = string.Create(
                CultureInfo.InvariantCulture,
                $"{(cell.ReadsState ? "any ratio" : $"ratio ≤ {Cell.MaxGrowth}")}; overhead {overhead:0.0} ≤ {MaxOverhead}"
            ),
            Met = !cell.Grows && overhead <= MaxOverhead,
        };

    /// <summary>Returns a cell's cost over that of the cheapest interface plus its own transport.</summary>
    private static double FindOverhead(Cell cell, IReadOnlyList<Cell> cells)
    {
        var others = cells.Where(other => other.Database == cell.Database).ToList();
        var cheapest = others
            .Where(other => other.Operation == cell.Operation && other.Rows == cell.Rows)
            .Min(other => other.Cost);
        var transport = others.Find(other =>
            other.Operation == Transport && other.Interface == cell.Interface
        );
        return cell.Cost / (cheapest + (transport?.Cost ?? 0));
    }
}

using System.Collections.Concurrent;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.Services.Features;

/// <summary>Features derived from another view's values at the requested time.</summary>
/// <param name="columns">The columns to add.</param>
/// <param name="of">The source view, with all its features.</param>
/// <param name="prepare">Compiles the expressions, one per column.</param>
internal sealed class DerivedView(
    IReadOnlyList<DatasetColumn> columns,
    JoinedView of,
    Func<IRowProgram> prepare
) : JoinedView(columns)
{
    private readonly ConcurrentBag<IRowProgram> _programs = [prepare()];

    public override async ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        JoinCounts counts,
        CancellationToken stop
    )
    {
        var values = await of.ReadAsync(rows, counts, stop);
        var program = _programs.TryTake(out var free) ? free : prepare();
        try
        {
            return program.Run(values, rows.Rows);
        }
        finally
        {
            _programs.Add(program);
        }
    }

    public override void Dispose()
    {
        foreach (var program in _programs)
            program.Dispose();
        of.Dispose();
    }
}

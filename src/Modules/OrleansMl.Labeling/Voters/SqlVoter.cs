using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>Votes where a SQL condition holds, or for the class that an expression returns. NULL abstains.</summary>
internal sealed class SqlVoter : Voter
{
    private readonly IRowProgram _program;
    private readonly DatasetColumn _result;
    private readonly LabelClasses _classes;
    private readonly short? _vote;

    public SqlVoter(
        LabelingFunctionDocument function,
        IReadOnlyList<DatasetColumn> columns,
        LabelClasses classes,
        IRowExpressions sql
    )
    {
        var name = function.Name!;
        var expression = function.Sql!;
        _classes = classes;
        _vote = function.Vote is null ? null : classes.Find(function.Vote);
        _result = new DatasetColumn
        {
            Name = name,
            Kind = _vote is null ? sql.InferKind(columns, name, expression) : ColumnKind.Boolean,
        };
        _program = sql.Prepare(columns, [new RowExpression(name, expression, _result.Kind)]);
    }

    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        var results = _program.Run(columns, votes.Length)[0];
        if (_vote is not { } vote)
        {
            _classes.Convert(_result, results, none: null, votes);
            return 0;
        }

        for (var row = 0; row < votes.Length; row++)
            votes[row] =
                results.Booleans![row] && !results.Missing![row] ? vote : LabelClasses.None;

        return 0;
    }

    protected override void Dispose(bool disposing)
    {
        _program.Dispose();
        base.Dispose(disposing);
    }
}

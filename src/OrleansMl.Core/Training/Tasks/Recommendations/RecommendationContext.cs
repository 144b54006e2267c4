using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Groups a dataset's rows of interest into queries: one user at one time.</summary>
internal sealed record RecommendationContext(string User, string Time, InterestCondition? Interest)
    : RowContext(User)
{
    public override IEnumerable<string> Columns =>
        new[] { User, Time, Interest?.Column }.OfType<string>();

    public override PredictedValue? Apply(
        PredictedValue prediction,
        Func<string, ColumnBatch> columns,
        int row
    ) =>
        CategoryText.Of(null, columns(User), row) is { } user
        && columns(Time).NumberAt(row) is var time
        && double.IsFinite(time)
        && Interest?.IsMet(columns(Interest.Column), row) is not false
            ? prediction with
            {
                Unit = ValueText.ToKey(user),
                Time = time,
            }
            : null;
}

using System.Linq.Expressions;
using System.Text.Json;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>The checked arguments of <c>AddRecommender</c>, with the time and the topic that its loop needs.</summary>
internal sealed class RecommenderDefinition<TRow, TUser, TItem>
{
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid.</exception>
    public RecommenderDefinition(
        string name,
        Expression<Func<TRow, TUser>> user,
        Expression<Func<TRow, TItem>> item,
        RecommenderOptions<TRow> options
    )
    {
        Name = OrleansMlContext.RequireName(name, "model");
        User = user;
        Item = item;
        Topic = OrleansMlContext.RequireName(options.Topic ?? $"{name}-events", "topic");
        Options = options with { Time = options.Time ?? FindTime(), Topic = Topic };

        var columns = new RecommenderColumns<TRow>(user, item, Options);
        Fingerprint = Fingerprints.Of(
            JsonSerializer.Serialize(columns.Choose().Import.Splits, ContractsJson.Options),
            columns.WriteDocument(name, options.Dataset ?? name)
        );
    }

    public string Name { get; }

    public Expression<Func<TRow, TUser>> User { get; }

    public Expression<Func<TRow, TItem>> Item { get; }

    public string Topic { get; }

    public RecommenderOptions<TRow> Options { get; }

    /// <summary>A hash of the options that decide what is trained.</summary>
    public string Fingerprint { get; }

    private static Expression<Func<TRow, object?>> FindTime()
    {
        var dates = RowType
            .FlatMembersOf(typeof(TRow))
            .Where(member => member is { Kind: ColumnKind.Date, Parent: null, ExcludedBy: null })
            .ToList();
        if (dates is not [var date])
            throw new InvalidInputException(
                $"Time: expected the property that says when an event happened, because {typeof(TRow).Name} has {(dates.Count == 0 ? "no date" : "several dates")}."
            );

        var row = Expression.Parameter(typeof(TRow));
        return Expression.Lambda<Func<TRow, object?>>(
            Expression.Convert(Expression.MakeMemberAccess(row, date.Member), typeof(object)),
            row
        );
    }
}

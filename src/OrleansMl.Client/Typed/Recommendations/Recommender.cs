using System.Text.Json;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed.Recommendations;

/// <inheritdoc cref="IRecommender{TUser, TItem}"/>
/// <param name="outcomes">Names the model, and reports its outcomes.</param>
internal sealed class Recommender<TUser, TItem>(
    IClusterCalls cluster,
    Predictor<object, string> outcomes,
    string? reference
) : IRecommender<TUser, TItem>
{
    private static readonly RecommendOptions<TItem> Defaults = new();

    public Task<Recommendation<TItem>> RecommendAsync(
        TUser user,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) => CallAsync(ToText(user), [], options ?? Defaults, cancellationToken);

    public Task<Recommendation<TItem>> RecommendForSessionAsync(
        IEnumerable<TItem> items,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) => CallAsync(user: null, items, options ?? Defaults, cancellationToken);

    public Task<Recommendation<TItem>> FindSimilarAsync(
        TItem item,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) =>
        CallAsync(
            user: null,
            [item],
            (options ?? Defaults) with
            {
                Repeats = false,
            },
            cancellationToken
        );

    public Task WithdrawAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    ) => cluster.WithdrawAsync(outcomes.Name, ToTexts(items), restore: false, cancellationToken);

    public Task RestoreAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    ) => cluster.WithdrawAsync(outcomes.Name, ToTexts(items), restore: true, cancellationToken);

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TItem chosen,
        CancellationToken cancellationToken = default
    ) =>
        outcomes.ReportOutcomeAsync(
            predictionId,
            new OutcomeReport { Label = ToText(chosen) },
            cancellationToken
        );

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) =>
        cluster.Inference.DescribeAsync(
            outcomes.Name,
            new() { Reference = reference },
            cancellationToken
        );

    private static string ToText(object? id) =>
        Cells.ToCategory(
            id ?? throw new InvalidInputException("Expected the ID of a user or an item, got null.")
        );

    private static List<string> ToTexts(IEnumerable<TItem> items) =>
        [.. items.Select(item => ToText(item))];

    private async Task<Recommendation<TItem>> CallAsync(
        string? user,
        IEnumerable<TItem> items,
        RecommendOptions<TItem> options,
        CancellationToken cancellationToken
    )
    {
        var request = new RecommendationRequest
        {
            User = user,
            History = options
                .History.Select(each => new ItemEvent
                {
                    Item = ToText(each.Item),
                    Time = each.Time,
                })
                .Concat(items.Select(item => new ItemEvent { Item = ToText(item) }))
                .ToList(),
            Top = options.Top,
            Exclude = options.Exclude is null ? null : ToTexts(options.Exclude),
            Candidates = options.Candidates is null ? null : ToTexts(options.Candidates),
            Repeats = options.Repeats,
        };

        var response = await cluster.RecommendAsync(
            outcomes.Name,
            reference,
            request,
            cancellationToken
        );
        return new()
        {
            Items = response.Items.Select(each => Parse(each.Item)).ToArray(),
            Scores = response.Items.Select(each => each.Score).ToArray(),
            Events = response.Events,
            Version = response.Version,
            Id = response.PredictionId,
        };
    }

    private TItem Parse(string id)
    {
        try
        {
            return id is TItem text
                ? text
                : JsonSerializer.Deserialize<TItem>(
                    JsonSerializer.SerializeToUtf8Bytes(id),
                    RowType.Json
                )!;
        }
        catch (JsonException error)
        {
            throw new InvalidInputException(
                $"The model '{outcomes.Name}' has the item '{id}', which is not a {typeof(TItem).Name}.",
                error
            );
        }
    }
}

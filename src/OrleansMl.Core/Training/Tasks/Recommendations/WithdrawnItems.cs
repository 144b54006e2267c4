using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using static OrleansMl.Core.Training.Tasks.Recommendations.RecommendationPlan;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Hides <see cref="ServingPolicy.Withdrawn"/> through each row's input <c>exclude</c>, so that the response cache sees every change.</summary>
internal static class WithdrawnItems
{
    private const int MaxItems = 10_000;
    private const int MaxIdLength = 200;

    private static readonly ConditionalWeakTable<IReadOnlyList<string>, byte[]> Serialized = [];

    public static IEnumerable<string> Problems(IReadOnlyList<string?>? items)
    {
        if (items?.Count > MaxItems)
            yield return $"withdrawn: expected at most {MaxItems:N0} items, got {items.Count:N0}. Train without the older ones, and restore them.";
        if (
            items
                ?.Index()
                .Where(each => each.Item is not { Length: > 0 and <= MaxIdLength })
                .ToList()
            is [var (i, id), ..]
        )
            yield return $"withdrawn[{i}]: expected an ID of 1 to {MaxIdLength} characters, got {id?.Length ?? 0}.";
    }

    /// <summary>Returns a request that excludes the items too. One with invalid tensors is returned as it is, to be rejected by validation.</summary>
    public static InferenceRequest Exclude(IReadOnlyList<string> items, InferenceRequest request)
    {
        var sent = request.Inputs.FirstOrDefault(input => input.Name == ExcludeInput);
        if (
            (sent ?? request.Inputs.FirstOrDefault(input => input.Name == HistoryInput))
            is not { Datatype: "BYTES", Shape: [var count, 1] } rows
        )
            return request;

        var elements = ElementTexts.Of(rows, areDates: false);
        if (elements.Length != count)
            return request;

        var withdrawn = Serialized.GetValue(items, ids => JsonSerializer.SerializeToUtf8Bytes(ids));
        var excluded = JsonRows.ToTensor(
            ExcludeInput,
            Array.ConvertAll(elements, text => sent is null ? withdrawn : AddTo(text))
        );
        return request with
        {
            Inputs = [.. request.Inputs.Where(input => !ReferenceEquals(input, sent)), excluded],
        };

        byte[] AddTo(string? text) =>
            JsonRows.Concat(
                JsonSerializer.SerializeToUtf8Bytes(
                    ItemLists.ReadIds(Encoding.UTF8.GetBytes(text ?? ""), ExcludeInput)
                ),
                withdrawn
            );
    }
}

using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Serving;

/// <summary>A model's answers to the rows of a file, while they come; dispose it to end the call.</summary>
public sealed class FileAnswers : IDisposable
{
    private const string ReadingHeader = "X-Table-Reading";
    private const string FeaturesHeader = "X-Feature-Join";
    private readonly HttpResponseMessage _response;

    private FileAnswers(HttpResponseMessage response, Stream content) =>
        (_response, Content) = (response, content);

    /// <summary>The answers: CSV with the file's columns before them, or a JSON object a line. Reading throws where the answer is cut off.</summary>
    public Stream Content { get; }

    /// <summary>What was decided about the file (separator, decimal mark, …), sentences for people.</summary>
    public IReadOnlyList<string> Reading =>
        _response.Headers.TryGetValues(ReadingHeader, out var values)
            ? Uri.UnescapeDataString(string.Concat(values))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : [];

    /// <summary>How the rows got their features; null: the model uses no feature view.</summary>
    public FeatureJoinSummary? Features =>
        _response.Headers.TryGetValues(FeaturesHeader, out var values)
            ? JsonSerializer.Deserialize<FeatureJoinSummary>(
                Uri.UnescapeDataString(string.Concat(values)),
                ContractsJson.Options
            )
            : null;

    /// <inheritdoc/>
    public void Dispose()
    {
        Content.Dispose();
        _response.Dispose();
    }

    internal static async Task<FileAnswers> OfAsync(
        HttpResponseMessage response,
        CancellationToken cancellationToken
    ) => new(response, await response.Content.ReadAsStreamAsync(cancellationToken));
}

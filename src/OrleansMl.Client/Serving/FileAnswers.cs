using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Serving;

/// <summary>A stream of a model's predictions for the rows of a file. Dispose the stream of predictions to end the call to the cluster.</summary>
public sealed class FileAnswers : IDisposable
{
    private const string ReadingHeader = "X-Table-Reading";
    private const string FeaturesHeader = "X-Feature-Join";
    private readonly HttpResponseMessage _response;

    private FileAnswers(HttpResponseMessage response, Stream content)
    {
        _response = response;
        Content = content;
    }

    /// <summary>
    /// The predictions, as CSV or as one JSON object per line. In CSV, the input file's columns come first. Reading the stream throws
    /// an exception if the response is truncated.
    /// </summary>
    public Stream Content { get; }

    /// <summary>Human-readable notes on how the file was parsed, such as the separator and the decimal mark. For CSV output, they also say what the probability columns mean.</summary>
    public IReadOnlyList<string> Reading =>
        _response.Headers.TryGetValues(ReadingHeader, out var values)
            ? Uri.UnescapeDataString(string.Concat(values))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : [];

    /// <summary>A summary of how features from the feature store were joined to the rows, or null if the model uses no feature view.</summary>
    public FeatureJoinSummary? Features =>
        _response.Headers.TryGetValues(FeaturesHeader, out var values)
            ? JsonSerializer.Deserialize<FeatureJoinSummary>(
                Uri.UnescapeDataString(string.Concat(values)),
                ResponseJson.Options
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

using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>Builds an escaped gateway path with its query, and sends requests to it.</summary>
internal sealed class GatewayPath(GatewayTransport transport, string root)
{
    private const int PageSize = 500;

    /// <summary>The time allowed for a long-polling request; a gateway responds within about 15 s.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(20);

    private readonly StringBuilder _text = new(root);
    private bool _hasQuery;

    /// <summary>Appends segments.</summary>
    public GatewayPath Add(params ReadOnlySpan<string> segments)
    {
        foreach (var segment in segments)
        {
            // An empty or dotted segment would silently name another route.
            if (segment is "" or "." or "..")
                throw new InvalidInputException($"'{segment}' is not a valid name.");
            _text.Append('/').Append(Uri.EscapeDataString(segment));
        }
        return this;
    }

    /// <summary>Appends a query parameter, unless its value is null.</summary>
    public GatewayPath With(string name, object? value)
    {
        if (value is null)
            return this;
        _text
            .Append(_hasQuery ? '&' : '?')
            .Append(name)
            .Append('=')
            .Append(Uri.EscapeDataString(FormattableString.Invariant($"{value}")));
        _hasQuery = true;
        return this;
    }

    /// <summary>Appends the options for reading a table.</summary>
    public GatewayPath WithTable(TableOptions? options)
    {
        With("encoding", options?.Encoding)
            .With("separator", options?.Separator)
            .With("decimal-mark", options?.DecimalMark)
            .With("date-order", options?.DateOrder)
            .With("last-year", options?.LastYear)
            .With("header", options?.Header)
            .With("names", options?.Names is { } names ? string.Join(',', names) : null)
            .With("skip-lines", options?.SkipLines)
            .With("keep-words", options?.KeepWords)
            .With("sheet", options?.Sheet);
        foreach (var word in options?.Missing ?? [])
            With("missing", word);
        return this;
    }

    public override string ToString() => _text.ToString();

    public GatewayCall Call(HttpMethod method) => new(method, ToString());

    public GatewayCall Get() => Call(HttpMethod.Get);

    public Task<T> GetAsync<T>(CancellationToken cancellationToken) =>
        transport.SendAsync<T>(Get(), cancellationToken);

    public Task<T> DeleteAsync<T>(CancellationToken cancellationToken) =>
        transport.SendAsync<T>(Call(HttpMethod.Delete), cancellationToken);

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        using var _ = await transport.SendAsync(Call(HttpMethod.Delete), cancellationToken);
    }

    public async Task PostAsync(Func<HttpContent> content, CancellationToken cancellationToken)
    {
        using var _ = await transport.SendAsync(
            Call(HttpMethod.Post) with
            {
                Content = content,
            },
            cancellationToken
        );
    }

    public Task<T> PostAsync<T>(CancellationToken cancellationToken) =>
        transport.SendAsync<T>(Call(HttpMethod.Post), cancellationToken);

    public Task<T> PostAsync<T>(Func<HttpContent> content, CancellationToken cancellationToken) =>
        transport.SendAsync<T>(Call(HttpMethod.Post) with { Content = content }, cancellationToken);

    public Task<T> PutAsync<T>(Func<HttpContent> content, CancellationToken cancellationToken) =>
        transport.SendAsync<T>(Call(HttpMethod.Put) with { Content = content }, cancellationToken);

    /// <summary>Downloads a file, checked against its SHA-256.</summary>
    /// <returns>The file's size in bytes.</returns>
    public Task<long> DownloadAsync(string file, CancellationToken cancellationToken) =>
        new FileDownload(
            transport,
            Get() with
            {
                Accept = "application/octet-stream",
            },
            file
        ).RunAsync(cancellationToken);

    /// <summary>Lists at most <paramref name="limit"/> summaries, newest first.</summary>
    public async IAsyncEnumerable<T> ListAsync<T>(
        int limit,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit);
        int? offset = 0;
        while (offset is { } from && limit > 0)
        {
            var page = await Copy()
                .With("offset", from)
                .With("limit", Math.Min(limit, PageSize))
                .GetAsync<CatalogPage>(cancellationToken);
            foreach (var item in page.Items.Take(limit))
            {
                limit--;
                yield return item.Summary.Deserialize<T>(ResponseJson.Options)
                    ?? throw new OrleansMlException(
                        null,
                        OrleansMlErrorCodes.UnexpectedAnswer,
                        $"The gateway's list response contains no summary for item '{item.Key}'."
                    );
            }
            // Stop if the offset does not advance, to avoid requesting the same page forever.
            offset = page.Next > from ? page.Next : null;
        }
    }

    /// <summary>Streams a resource's current state and each later state, up to its final state.</summary>
    public async IAsyncEnumerable<T> FollowAsync<T>(
        Func<T, long> revisionOf,
        Func<T, bool> hasEnded,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var seen = await GetAsync<T>(cancellationToken);
        yield return seen;
        while (!hasEnded(seen))
        {
            // Long poll: the gateway responds on a change, or with the unchanged state after a timeout.
            var next = await transport.SendAsync<T>(
                Copy().With("seen", revisionOf(seen)).Get() with
                {
                    Waits = LongestWait,
                },
                cancellationToken
            );
            if (revisionOf(next) == revisionOf(seen))
                continue;
            seen = next;
            yield return seen;
        }
    }

    private GatewayPath Copy() => new(transport, ToString()) { _hasQuery = _hasQuery };
}

using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Client.Models;

/// <summary>Sends and retries requests to the Hugging Face Hub or a mirror.</summary>
internal sealed partial class HubConnection : IDisposable
{
    private const int MaxRedirects = 10;

    /// <summary>The Hub counts requests in windows of five minutes.</summary>
    private static readonly TimeSpan MaxRequestedDelay = TimeSpan.FromMinutes(5);

    private readonly HttpClient _http;
    private readonly GatewayTransport _transport;
    private readonly Uri _endpoint;
    private readonly string _model;
    private readonly string? _givenToken;
    private string? _savedToken;
    private TimeSpan? _requestedDelay;

    public HubConnection(string model, ModelImportOptions options, GatewayTransport transport)
    {
        var endpoint = Setting("HF_ENDPOINT", options.HubEndpoint) ?? "https://huggingface.co";
        _endpoint =
            Uri.TryCreate($"{endpoint.TrimEnd('/')}/", UriKind.Absolute, out var uri)
            && uri.Scheme is "http" or "https"
                ? uri
                : throw new InvalidInputException(
                    $"HF_ENDPOINT: expected an http or https address, got '{endpoint}'."
                );
        _model = model;
        _transport = transport;
        _givenToken = Setting("HF_TOKEN", options.HubToken)
            ?? Setting("HUGGING_FACE_HUB_TOKEN", options.HubToken);

        // An empty HubToken has always meant an anonymous download.
        _savedToken = (_givenToken ?? options.HubToken) is null ? ReadSavedToken() : null;
        _http = new HttpClient(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                ConnectTimeout = transport.Options.AttemptTimeout,
            }
        )
        {
            Timeout = transport.Options.Timeout,
        };
    }

    public string Authority => _endpoint.Authority;

    public void Dispose() => _http.Dispose();

    /// <summary>Repeats an attempt after transient failures. The count of retries restarts whenever the progress reaches a new maximum.</summary>
    /// <exception cref="HttpRequestException">The last attempt failed.</exception>
    public async Task<T> RetryAsync<T>(
        Func<CancellationToken, Task<T>> attempt,
        Func<long> progress,
        CancellationToken cancellationToken
    )
    {
        var options = _transport.Options;
        var reached = 0L;
        var retries = 0;
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = options.TimeProvider }
            .AddRetry(
                new RetryStrategyOptions
                {
                    MaxRetryAttempts = int.MaxValue,
                    ShouldHandle = args => new(IsFailure(args.Outcome.Exception) && MayRetry()),
                    DelayGenerator = _ =>
                        new(
                            _requestedDelay > TimeSpan.Zero
                                ? _requestedDelay
                                : _transport.Backoff(retries)
                        ),
                    OnRetry = args =>
                    {
                        retries++;
                        var reason = $"{Authority}: {Describe(args.Outcome.Exception!)}";
                        options.OnRetry?.Invoke(new RetryNotice(retries, args.RetryDelay, reason));
                        return default;
                    },
                }
            )
            .Build();
        try
        {
            return await pipeline
                .ExecuteAsync(
                    token =>
                    {
                        _requestedDelay = null;
                        return new ValueTask<T>(attempt(token));
                    },
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
        catch (Exception error) when (IsFailure(error))
        {
            throw new HttpRequestException(
                $"{Describe(error)} ({Retries.Count(retries + 1)})",
                error
            );
        }

        bool IsFailure(Exception? error) =>
            IsTransient(error) && !cancellationToken.IsCancellationRequested;

        bool MayRetry()
        {
            if (progress() > reached)
            {
                reached = progress();
                retries = 0;
            }

            return retries < options.MaxRetries && !(_requestedDelay > MaxRequestedDelay);
        }

        static string Describe(Exception error) =>
            error is OperationCanceledException
                ? "the server stopped responding"
                : error.Message.TrimEnd('.');
    }

    /// <summary>Follows redirects itself: those within the Hub need the token, and those to a CDN must not get it.</summary>
    public async Task<HttpResponseMessage> GetAsync(
        string path,
        long offset,
        CancellationToken cancellationToken
    )
    {
        var uri = new Uri(_endpoint, path);
        for (var redirects = 0; ; redirects++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, uri);
            if (
                (_givenToken ?? _savedToken) is { } token
                && (uri.Scheme, uri.Authority) == (_endpoint.Scheme, _endpoint.Authority)
            )
                request.Headers.Authorization = new("Bearer", token);
            if (offset > 0)
                request.Headers.Range = new(offset, to: null);

            var response = await _http
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken)
                .ConfigureAwait(false);
            if (response.IsSuccessStatusCode)
                return response;

            var status = response.StatusCode;
            var location = response.Headers.Location;
            _requestedDelay = FindRequestedDelay(response);
            response.Dispose();

            // A saved token that has expired must not keep the user from public models.
            if (status is HttpStatusCode.Unauthorized && _savedToken is not null)
            {
                _savedToken = null;
                continue;
            }
            if (
                status
                is HttpStatusCode.Unauthorized
                    or HttpStatusCode.Forbidden
                    or HttpStatusCode.NotFound
            )
                throw new InvalidInputException(
                    Invariant(
                        $"{_model} was not found or is not accessible (HTTP {(int)status}). Check the name and revision. For a private or gated model, run 'hf auth login' or set HF_TOKEN to a token that can read it."
                    )
                );

            uri =
                location is not null
                && redirects < MaxRedirects
                && new Uri(uri, location) is var next
                && (next.Scheme == uri.Scheme || next.Scheme == "https")
                    ? next
                    : throw new HttpRequestException(
                        Invariant($"the server returned HTTP {(int)status}"),
                        inner: null,
                        status
                    );
        }
    }

    private static bool IsTransient(Exception? error) =>
        error
            is OperationCanceledException
                or HttpIOException
                or HttpRequestException
                {
                    StatusCode: null
                        or HttpStatusCode.RequestTimeout
                        or HttpStatusCode.TooManyRequests
                        or >= HttpStatusCode.InternalServerError,
                    HttpRequestError: not HttpRequestError.ConfigurationLimitExceeded,
                };

    private static string? Setting(string variable, string? given = null) =>
        (given ?? Environment.GetEnvironmentVariable(variable))?.Trim() is { Length: > 0 } value
            ? value
            : null;

    /// <summary>Reads the token of <c>hf auth login</c> from where <c>huggingface_hub</c> keeps it.</summary>
    private static string? ReadSavedToken()
    {
        if (
            Setting("HF_HUB_DISABLE_IMPLICIT_TOKEN")?.ToUpperInvariant()
            is "1"
                or "ON"
                or "YES"
                or "TRUE"
        )
            return null;

        var cache = Setting("XDG_CACHE_HOME") ?? "~/.cache";
        var path = Setting("HF_TOKEN_PATH")
            ?? $"{Setting("HF_HOME") ?? $"{cache}/huggingface"}/token";
        if (path is ['~', '/' or '\\', ..])
            path = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + path[1..];

        try
        {
            return File.ReadAllText(path).ReplaceLineEndings("").Trim() is { Length: > 0 } token
                ? token
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Public models need no token, and the error for the others says how to provide one.
            return null;
        }
    }

    [GeneratedRegex(
        @";\s*t=(?<seconds>[0-9]{1,6})",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex RateLimitReset();

    private TimeSpan? FindRequestedDelay(HttpResponseMessage response)
    {
        if (response.Headers.RetryAfter is { } after)
            return after.Delta ?? (after.Date - _transport.Options.TimeProvider.GetUtcNow());

        return
            response.StatusCode is HttpStatusCode.TooManyRequests
            && response.Headers.TryGetValues("RateLimit", out var limits)
            && RateLimitReset().Match(limits.First()) is { Success: true } reset
            ? TimeSpan.FromSeconds(
                int.Parse(reset.Groups["seconds"].Value, CultureInfo.InvariantCulture)
            )
            : null;
    }
}

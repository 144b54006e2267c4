using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;
using Polly;

namespace OrleansMl.Services.Flows;

/// <summary>Sends a webhook, and retries while the receiver is unavailable. Every attempt carries the same id, so that the receiver can deduplicate.</summary>
public sealed class NotifyStep : DocumentStep<NotifyDocument>, IDisposable
{
    private const int ExcerptBytes = 200;
    private static readonly TimeSpan ExcerptTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);
    private static readonly TimeSpan InitialRetryDelay = TimeSpan.FromSeconds(1);

    private static readonly RetryPolicy Retry = new(
        new()
        {
            MaxRetryAttempts = 5,
            Delay = InitialRetryDelay,
            BackoffType = DelayBackoffType.Exponential,
            ShouldHandle = args =>
                new(
                    args.Outcome.Result is Delivery { IsTransient: true } delivery
                        && delivery.RetryAfter <= MaxRetryAfter
                ),
            // Retry-After can lengthen the back-off, but not shorten it.
            DelayGenerator = args =>
                new(
                    args.Outcome.Result is Delivery { RetryAfter: var requested }
                    && requested > InitialRetryDelay * (1 << args.AttemptNumber)
                        ? requested
                        : null
                ),
        }
    );

    private readonly FlowOptions _options;
    private readonly IProjects _projects;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;

    public NotifyStep(IOptions<FlowOptions> options, IProjects projects, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Value;
        _projects = projects;
        _time = time;
        // Redirects could lead outside the allowlist.
        _http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false })
        {
            Timeout = TimeSpan.FromSeconds(30),
        };
    }

    /// <inheritdoc/>
    public override string Name => "notify";

    /// <inheritdoc/>
    public override IReadOnlyList<string> ResultFields => ["status", "tries"];

    /// <inheritdoc/>
    public override Task CancelAsync(string id) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <inheritdoc/>
    protected override async Task<StepResult> RunAsync(
        StepCall call,
        NotifyDocument document,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(call);
        ArgumentNullException.ThrowIfNull(document);
        var (webhooks, section) = GetWebhooks(_projects.OwnerOf(call.Id));

        // Compare the normalized URL, so that tricks such as ..// or @ cannot bypass the allowed prefix.
        var url = new Uri(document.Url).AbsoluteUri;
        if (
            !webhooks.NotifyUrls.Any(allowed =>
                url.StartsWith(new Uri(allowed).AbsoluteUri, StringComparison.Ordinal)
            )
        )
            throw new InvalidInputException(
                $"'{document.Url}' is not an allowed webhook URL. Add it to {section}:{nameof(FlowOptions.NotifyUrls)}."
            );
        var body = JsonSerializer.SerializeToUtf8Bytes(
            document.Body?.ToJson(_ => default)
                ?? JsonSerializer.SerializeToElement(new { id = call.Id })
        );

        var tries = 0;
        var delivery = await Retry.ExecuteAsync(
            () =>
            {
                tries++;
                return SendAsync(url, call.Id, body, webhooks.NotifySecret, stop);
            },
            _time,
            stop
        );
        var (status, detail, retryAfter) = delivery;
        if (status is >= 200 and < 300)
            return new StepResult(JsonSerializer.SerializeToElement(new { status, tries }));

        var failure =
            $"The webhook {url} {(status == 0 ? "did not respond" : $"returned status {status}")} in attempt {tries}";
        throw new InvalidInputException(
            delivery.IsTransient && retryAfter > MaxRetryAfter
                ? $"{failure}. The receiver responded with a Retry-After of {retryAfter.TotalSeconds:N0} s, but a flow step waits at most {MaxRetryAfter.TotalSeconds:N0} s. Send the notification later with 'oml task resume RUN'."
                : $"{failure}: {detail}"
        );
    }

    /// <summary>Returns a project's webhook settings and their configuration section.</summary>
    private (ProjectWebhookOptions Webhooks, string Section) GetWebhooks(string project)
    {
        if (project is ProjectSnapshot.DefaultName)
            return (
                new() { NotifyUrls = _options.NotifyUrls, NotifySecret = _options.NotifySecret },
                FlowOptions.Section
            );

        return (
            _options.Projects.TryGetValue(project, out var own) ? own : new(),
            $"{FlowOptions.Section}:{nameof(FlowOptions.Projects)}:{project}"
        );
    }

    /// <summary>Makes one delivery attempt.</summary>
    private async Task<Delivery> SendAsync(
        string url,
        string id,
        byte[] body,
        string secret,
        CancellationToken stop
    )
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = content };
        WebhookHeaders.Add(request.Headers, id, body, secret, _time.GetUtcNow());
        try
        {
            // The status alone decides: a long, slow or undecodable body must not cause a second delivery.
            using var response = await _http.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                stop
            );
            var detail = response.IsSuccessStatusCode ? "" : await ReadExcerptAsync(response, stop);
            return new((int)response.StatusCode, detail, RetryAfterOf(response));
        }
        catch (Exception error) when (IsTransportError(error, stop))
        {
            return new(0, error.Message, TimeSpan.Zero);
        }
    }

    private TimeSpan RetryAfterOf(HttpResponseMessage response) =>
        response.Headers.RetryAfter switch
        {
            { Delta: { } delay } => delay,
            // The receiver's own clock, if it sends a Date, so that a difference between the clocks does not matter.
            { Date: { } date } => date - (response.Headers.Date ?? _time.GetUtcNow()),
            _ => TimeSpan.Zero,
        };

    private async Task<string> ReadExcerptAsync(
        HttpResponseMessage response,
        CancellationToken stop
    )
    {
        using var timeout = new CancellationTokenSource(ExcerptTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            var excerpt = new byte[ExcerptBytes];
            var stream = await response.Content.ReadAsStreamAsync(either.Token);
            var length = await stream.ReadAtLeastAsync(
                excerpt,
                excerpt.Length,
                throwOnEndOfStream: false,
                either.Token
            );
            return string.Concat(
                Encoding.UTF8.GetString(excerpt, 0, length).Select(c => char.IsControl(c) ? ' ' : c)
            );
        }
        catch (Exception error) when (IsTransportError(error, stop))
        {
            return "the response body could not be read";
        }
    }

    private static bool IsTransportError(Exception error, CancellationToken stop) =>
        error is HttpRequestException or IOException
        || (error is OperationCanceledException && !stop.IsCancellationRequested);

    /// <summary>The outcome of one attempt. The status is 0 if there was no response.</summary>
    private sealed record Delivery(int Status, string Detail, TimeSpan RetryAfter)
    {
        public bool IsTransient => Status is 0 or 408 or 429 or >= 500;
    }
}

using System.Diagnostics;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Endpoints;
using OrleansMl.Client.Serving.Transports;
using Polly;
using Polly.CircuitBreaker;
using Polly.Hedging;
using Polly.Retry;
using Polly.Timeout;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>
/// Runs a call's attempts through Polly pipelines. Each call passes through a total timeout, retries, hedging, and the endpoint's circuit
/// breaker and attempt timeout, in that order. A retry goes to an untried endpoint immediately, or waits with jittered exponential
/// back-off. Instances are thread-safe.
/// </summary>
internal sealed partial class InferenceTries
{
    private readonly IInferenceTransport _transport;
    private readonly EndpointDirectory _endpoints;
    private readonly OrleansMlClientOptions _options;
    private readonly ClientMetrics _metrics;
    private readonly ILogger _logger;
    private readonly EndpointHealthTracker _healths;
    private readonly HedgingBudget? _budget;
    private readonly LatencyWindow? _latencies;
    private readonly ResiliencePipeline<object> _plain;
    private readonly ResiliencePipeline<object> _hedged;

    public InferenceTries(
        IInferenceTransport transport,
        EndpointDirectory endpoints,
        OrleansMlClientOptions options
    )
    {
        _transport = transport;
        _endpoints = endpoints;
        _options = options;
        _metrics = new ClientMetrics(transport.Name);
        _logger = options.LoggerFactory.CreateLogger<InferenceTries>();
        _healths = new EndpointHealthTracker(
            options,
            _metrics,
            options.LoggerFactory.CreateLogger<EndpointHealthTracker>()
        );
        if (options.Hedging is { } hedging)
        {
            _budget = new HedgingBudget(hedging.Budget, hedging.Burst);
            _latencies = hedging.Delay is null ? new LatencyWindow(hedging.Percentile) : null;
        }
        _plain = Build(hedging: null);
        _hedged = options.Hedging is null ? _plain : Build(options.Hedging);
    }

    /// <summary>Makes attempts until one gets a response or no retry is allowed.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<T> RunAsync<T>(ResilientCall call)
        where T : class
    {
        using var span = StartSpan(call);
        var outcome = "ok";
        var context = ResilienceContextPool.Shared.Get(call.Caller);
        context.Properties.Set(ResilientCall.Key, call);
        _budget?.Call();
        _healths.RetainOnly(_endpoints.Begin());
        try
        {
            var pipeline = call.IsSequence || !call.Options.Hedge ? _plain : _hedged;
            var result = await pipeline.ExecuteAsync(
                static (c, self) => self.TryAsync(c),
                context,
                this
            );
            return (T)result;
        }
        catch (Exception e)
            when (e is TimeoutRejectedException
                || (e is OperationCanceledException && !call.Caller.IsCancellationRequested)
            )
        {
            outcome = OrleansMlErrorCodes.Timeout;
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.Timeout,
                Invariant(
                    $"{call} timed out after {call.Timeout.TotalSeconds:0.###} s ({Retries.Count(call.Tries)}). Last error: {call.LastFailure}."
                ),
                innerException: e
            );
        }
        catch (BrokenCircuitException e)
        {
            outcome = OrleansMlErrorCodes.Unavailable;
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.Unavailable,
                $"{call} stopped after {Retries.Count(call.Tries)}. All endpoints have failed recently, so the client has paused its requests. Last error: {call.LastFailure}.",
                innerException: e
            )
            {
                RetryAfter = e.RetryAfter,
            };
        }
        catch (OrleansMlException e) when (e.Status is null && e.Failure != CallFailure.Refused)
        {
            outcome = e.Code;
            throw new OrleansMlException(
                null,
                e.Code,
                $"{call} got no response after {Retries.Count(call.Tries)}: {call.LastFailure}.",
                innerException: e
            );
        }
        catch (OrleansMlException e)
        {
            outcome = e.Code;
            throw;
        }
        catch (OperationCanceledException)
        {
            outcome = "cancelled";
            throw;
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
            if (ClientMetrics.IsTimed)
                _metrics.Called(call.Elapsed, outcome);
            if (span is not null)
                OrleansMlTelemetry.SetOutcome(span, outcome, call.Tries);
        }
    }

    private Activity? StartSpan(ResilientCall call)
    {
        if (!OrleansMlTelemetry.Source.HasListeners())
            return null;

        var operation = call.Request is null ? "describe" : "infer";
        return OrleansMlTelemetry
            .Source.StartActivity($"{operation} {call.Model}", ActivityKind.Client)
            ?.SetTag("oml.transport", _transport.Name);
    }

    private async ValueTask<object> TryAsync(ResilienceContext context)
    {
        var call = ResilientCall.Of(context);
        var health = call.Begin(_healths, _endpoints.Begin());
        string? failure = null;
        try
        {
            var result = await health.Pipeline.ExecuteAsync(
                static (c, state) => state.Self.SendAsync(state.Endpoint, c),
                context,
                (Self: this, health.Endpoint)
            );
            _endpoints.RecordResponse();
            if (context.Properties.TryGetValue(HedgeKey, out var isHedge) && isHedge)
                _metrics.HedgeWon();
            return result;
        }
        catch (Exception e)
            when (e is OrleansMlException or TimeoutRejectedException or BrokenCircuitException)
        {
            failure = $"{health.Endpoint.GetLeftPart(UriPartial.Authority)}: {Describe(e)}";
            if (e is OrleansMlException { Status: not null })
                _endpoints.RecordResponse();
            if (e is not OrleansMlException { Failure: CallFailure.Refused or CallFailure.Busy })
                _endpoints.TurnFrom(health.Endpoint);
            throw;
        }
        catch (OperationCanceledException) when (!call.Caller.IsCancellationRequested)
        {
            failure = $"{health.Endpoint.GetLeftPart(UriPartial.Authority)}: timed out";
            throw;
        }
        finally
        {
            call.End(failure);
        }
    }

    private async ValueTask<object> SendAsync(Uri endpoint, ResilienceContext context)
    {
        var call = ResilientCall.Of(context);
        if (call.Request is null)
            return await _transport.DescribeAsync(endpoint, call, context.CancellationToken);
        var started = _latencies is null ? 0 : _options.TimeProvider.GetTimestamp();
        var result = await _transport.InferAsync(endpoint, call, context.CancellationToken);
        _latencies?.Add(_options.TimeProvider.GetElapsedTime(started));
        return result;
    }

    private static ResiliencePropertyKey<bool> HedgeKey { get; } = new("oml.hedge");

    private ResiliencePipeline<object> Build(HedgingOptions? hedging)
    {
        var builder = new ResiliencePipelineBuilder<object>
        {
            TimeProvider = _options.TimeProvider,
        };
        builder.AddTimeout(
            new TimeoutStrategyOptions
            {
                TimeoutGenerator = args => new(ResilientCall.Of(args.Context).Timeout),
            }
        );
        if (_options.MaxRetries > 0)
            builder.AddRetry(
                new Retries(_options).Strategy<object>(
                    (context, outcome) => IsRetryable(outcome.Exception, ResilientCall.Of(context)),
                    (_, outcome) => _endpoints.IsOutage(FailureOf(outcome.Exception)),
                    (context, outcome) => Delay(outcome.Exception, ResilientCall.Of(context)),
                    NoticeRetry
                )
            );
        if (hedging is not null)
            builder.AddHedging(Hedge(hedging));
        return builder.Build();
    }

    private string NoticeRetry(OnRetryArguments<object> retry)
    {
        var call = ResilientCall.Of(retry.Context);
        _metrics.Retried();
        LogRetry(call.Model, retry.AttemptNumber + 1, retry.RetryDelay, call.LastFailure);
        return call.LastFailure;
    }

    private HedgingStrategyOptions<object> Hedge(HedgingOptions hedging) =>
        new()
        {
            MaxHedgedAttempts = hedging.MaxHedges,
            // No hedge is sent until latencies have been measured.
            DelayGenerator = _ => new(HedgingDelay(hedging)),
            // A failed attempt does not end the call while another is running.
            ShouldHandle = args =>
                new(IsRetryable(args.Outcome.Exception, ResilientCall.Of(args.Context))),
            ActionGenerator = args =>
            {
                var call = ResilientCall.Of(args.PrimaryContext);
                // Hedge only slow requests; after a failure, the retry delays apply.
                if (!call.IsRunning || !_budget!.TryTake())
                    return null;
                args.ActionContext.Properties.Set(HedgeKey, true);
                return () => args.Callback(args.ActionContext);
            },
            OnHedging = args =>
            {
                _metrics.Hedged();
                LogHedge(ResilientCall.Of(args.PrimaryContext).Model, args.AttemptNumber + 1);
                return default;
            },
        };

    private TimeSpan HedgingDelay(HedgingOptions hedging)
    {
        if (hedging.Delay is { } fixedDelay)
            return fixedDelay;
        return _latencies!.Percentile is { } measured
            ? measured > hedging.MinDelay
                ? measured
                : hedging.MinDelay
            : Timeout.InfiniteTimeSpan;
    }

    private bool IsRetryable(Exception? exception, ResilientCall call) =>
        exception switch
        {
            // The request was never sent.
            BrokenCircuitException e => !(e.RetryAfter >= call.Remaining),
            // The handler reports its connection timeout as a cancellation.
            TimeoutRejectedException
            or OperationCanceledException { InnerException: TimeoutException } => call.IsRepeatable,
            // The requested delay would pass the deadline, so only another silo can still serve the call.
            OrleansMlException e when e.RetryAfter >= call.Remaining => e.Failure
                == CallFailure.Away
                && call.IsRepeatable
                && _healths.HasOther(_endpoints.Begin(), call.Asked),
            OrleansMlException e => e.Failure switch
            {
                CallFailure.NotSent or CallFailure.Busy => true,
                CallFailure.Away or CallFailure.Lost => call.IsRepeatable,
                _ => false,
            },
            _ => false,
        };

    private TimeSpan? Delay(Exception? exception, ResilientCall call)
    {
        var endpoints = _endpoints.Begin();
        // No delay before an untried endpoint. The endpoint list may have changed.
        if (_healths.HasOther(endpoints, call.Asked))
            return TimeSpan.Zero;
        return exception switch
        {
            BrokenCircuitException e => e.RetryAfter,
            OrleansMlException e => e.RetryAfter,
            _ => null,
        };
    }

    private static CallFailure FailureOf(Exception? exception) =>
        exception switch
        {
            OrleansMlException e => e.Failure,
            BrokenCircuitException => CallFailure.NotSent,
            _ => CallFailure.Lost,
        };

    private static string Describe(Exception exception) =>
        exception switch
        {
            TimeoutRejectedException => "timed out",
            BrokenCircuitException => "skipped after recent failures (circuit breaker open)",
            OrleansMlException { Status: { } status } e => Invariant($"{(int)status} {e.Message}"),
            _ => exception.Message,
        };

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "Retrying {Model} ({Retry}) in {Delay}: {Failure}."
    )]
    private partial void LogRetry(string model, int retry, TimeSpan delay, string failure);

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "{Model} is slow: sending hedged request {Number}."
    )]
    private partial void LogHedge(string model, int number);
}

using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Limits;

/// <summary>The rate limits and quotas that this silo enforces. Thread-safe.</summary>
public sealed class LimitRegistry(
    ILimitSource source,
    IOptions<LimitOptions> options,
    TimeProvider time
) : IDisposable, IDatabaseCache
{
    private const int MaxAttempts = 8;
    private const int Parallel = 16;
    private readonly ConcurrentDictionary<string, LimitedSubject> _subjects = new(
        StringComparer.Ordinal
    );

    // Keyed by model name, to avoid allocating a string per request.
    private readonly ConcurrentDictionary<string, LimitedSubject> _models = new(
        StringComparer.Ordinal
    );

    private int _tokenCallers;

    // Identifies this process, which does not inherit reservations from before a restart.
    private readonly string _instance = Guid.NewGuid().ToString("N");

    /// <summary>The limits for keys without their own, or null if unlimited.</summary>
    public LimitPolicy? Default { get; } = options.Value.DefaultPolicy();

    /// <summary>Gets an API key's limiter, or null if unlimited.</summary>
    public LimitedSubject? OfKey(string id, LimitPolicy? policy, long revision) =>
        (policy ?? Default) is { } limits ? Get($"key/{id}", limits, revision) : null;

    /// <summary>Gets the limiter shared by all identity provider tokens of a subject, or null if unlimited.</summary>
    /// <param name="issuer">The issuer's name in the configuration.</param>
    /// <param name="subject">The token's subject.</param>
    public LimitedSubject? OfToken(string issuer, string subject)
    {
        if (Default is not { } limits)
            return null;
        // Subjects are arbitrary strings, often email addresses. Hashing keeps grain keys short and free of personal data.
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(subject));
        var name = $"token/{issuer}/{Convert.ToHexStringLower(digest.AsSpan(0, 16))}";
        if (_subjects.TryGetValue(name, out var known))
            return known;
        return Interlocked.Increment(ref _tokenCallers) <= options.Value.MaxTokenCallers
            ? Get(name, limits, 0)
            : Get($"token/{issuer}", limits, 0);
    }

    /// <summary>Gets a model's limiter, or null if unlimited.</summary>
    public LimitedSubject? OfModel(string model, LimitPolicy? policy, long revision)
    {
        if (policy is null)
            return null;
        if (!_models.TryGetValue(model, out var subject))
        {
            subject = Get($"model/{model}", policy, revision);
            _models[model] = subject;
        }
        if (!ReferenceEquals(subject.Policy, policy))
            subject.SetPolicy(policy, revision);
        return subject;
    }

    /// <summary>Admits or rejects a request, consulting the cluster if that may change the verdict.</summary>
    /// <exception cref="UnavailableException">The cluster did not respond in time.</exception>
    public ValueTask<LimitVerdict> AdmitAsync(
        LimitedSubject subject,
        long bytes,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(subject);
        var verdict = subject.TryAdmit(bytes);
        return verdict.IsOpen
            ? new(
                RequestShareAsync(subject, () => subject.TryAdmit(bytes), 1, 0, cancellationToken)
            )
            : new(verdict);
    }

    /// <summary>Applies row limits to an admitted request.</summary>
    /// <exception cref="UnavailableException">The cluster did not respond in time.</exception>
    public ValueTask<LimitVerdict> AdmitRowsAsync(
        LimitedSubject subject,
        long rows,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(subject);
        var verdict = subject.TryRows(rows);
        return verdict.IsOpen
            ? new(
                RequestShareAsync(subject, () => subject.TryRows(rows), 0, rows, cancellationToken)
            )
            : new(verdict);
    }

    /// <summary>Renews active leases and releases idle ones.</summary>
    /// <param name="failed">Called for each failed renewal.</param>
    public Task MaintainLeasesAsync(
        Action<string, Exception> failed,
        CancellationToken cancellationToken
    ) =>
        ForEachAsync(
            (subject, token) => subject.MaintainLeaseAsync(token),
            failed,
            cancellationToken
        );

    /// <summary>Releases all leases.</summary>
    /// <param name="failed">Called for each failed release.</param>
    public Task ReleaseAsync(
        Action<string, Exception> failed,
        CancellationToken cancellationToken
    ) => ForEachAsync((subject, token) => subject.ReleaseAsync(token), failed, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var subject in _subjects.Values)
            subject.Dispose();
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        foreach (var subject in _subjects.Values)
            subject.ForgetRevision();
    }

    private Task ForEachAsync(
        Func<LimitedSubject, CancellationToken, Task> act,
        Action<string, Exception> failed,
        CancellationToken cancellationToken
    ) =>
        System.Threading.Tasks.Parallel.ForEachAsync(
            _subjects.Values.Where(subject => subject.IsActive),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Parallel,
                CancellationToken = cancellationToken,
            },
            async (subject, token) =>
            {
                try
                {
                    await act(subject, token);
                }
                catch (Exception error) when (!cancellationToken.IsCancellationRequested)
                {
                    failed(subject.Name, error);
                }
            }
        );

    private async Task<LimitVerdict> RequestShareAsync(
        LimitedSubject subject,
        Func<LimitVerdict> decide,
        long requests,
        long rows,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(
            TimeSpan.FromSeconds(options.Value.WaitSeconds),
            time
        );
        using var both = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            timeout.Token
        );
        Exception? why = null;
        try
        {
            for (var i = 0; i < MaxAttempts; i++)
            {
                await subject.RenewAsync(requests, rows, both.Token);
                var verdict = decide();
                if (!verdict.IsOpen)
                    return verdict;
                // Other silos still hold the entire limit. They release part of it at their next renewal.
                if (verdict.Cause == LimitCause.Share)
                    await Task.Delay(
                        TimeSpan.FromSeconds(options.Value.RenewSeconds / 2),
                        time,
                        both.Token
                    );
            }
        }
        catch (OperationCanceledException error) when (timeout.IsCancellationRequested)
        {
            why = error;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            why = error;
        }
        cancellationToken.ThrowIfCancellationRequested();
        subject.Rejected();
        throw new UnavailableException(
            $"This silo could not reach the rest of the cluster to check the usage limits of {subject.Name}. Try again, or use another silo.",
            why ?? new TimeoutException()
        )
        {
            RetryAfter = TimeSpan.FromSeconds(Math.Max(1, options.Value.RenewSeconds)),
        };
    }

    private LimitedSubject Get(string name, LimitPolicy policy, long revision)
    {
        var subject = _subjects.GetOrAdd(name, _ => new LimitedSubject(
            name,
            policy,
            revision,
            _instance,
            source,
            options.Value,
            time
        ));
        subject.SetPolicy(policy, revision);
        return subject;
    }
}

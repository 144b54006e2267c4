using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Trust;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Trust;

namespace OrleansMl.Grains.Trust;

/// <summary>The API keys of the cluster. A change is durable first, then pushed to every silo.</summary>
[GrainType("api-key-ring")]
internal sealed partial class ApiKeyRingGrain(
    [PersistentState("api-key-ring", GrainStorageNames.Default)]
        IPersistentState<ApiKeyRingState> state,
    KeyRingPush push,
    TimeProvider time,
    IOptions<KeyRingOptions> options,
    IGrainContext context,
    ILogger<ApiKeyRingGrain> logger
) : Grain, IApiKeyRingGrain
{
    // A caller repeats a command soon or never.
    private const int RecentCommands = 64;
    private static readonly TimeSpan MaxGrace = TimeSpan.FromDays(30);
    private readonly DurableState<ApiKeyRingState> _state = new(state, context, logger);

    public Task<ApiKeyRing> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Ring(_state.Current));

    public Task<ApiKeyOutcome> CreateAsync(
        ApiKeyChange change,
        CancellationToken cancellationToken
    ) => ChangeAsync(ApiKeyCommandKind.Create, change, Create);

    public Task<ApiKeyOutcome> RotateAsync(
        ApiKeyChange change,
        CancellationToken cancellationToken
    ) => ChangeAsync(ApiKeyCommandKind.Rotate, change, Rotate);

    public Task<ApiKeyOutcome> RevokeAsync(
        ApiKeyChange change,
        CancellationToken cancellationToken
    ) => ChangeAsync(ApiKeyCommandKind.Revoke, change, Revoke);

    public Task<ApiKeyOutcome> LimitAsync(
        ApiKeyChange change,
        CancellationToken cancellationToken
    ) => ChangeAsync(ApiKeyCommandKind.Limit, change, Limit);

    private async Task<ApiKeyOutcome> ChangeAsync(
        ApiKeyCommandKind kind,
        ApiKeyChange change,
        Func<ApiKeyRingState, ApiKeyChange, ApiKeyRingState> apply
    )
    {
        CommandIds.Check(change.CommandId);
        var now = _state.Current;
        var id = change.Id;
        var repeated = false;
        if (now.Commands.FirstOrDefault(c => c.CommandId == change.CommandId) is { } before)
        {
            RequireSame(before, kind, change);
            (id, repeated) = (before.KeyId, true);
        }
        else
        {
            var next = apply(now, change);
            await _state.CommitAsync(
                next with
                {
                    Revision = now.Revision + 1,
                    Commands =
                    [
                        .. now.Commands.Skip(Math.Max(0, now.Commands.Count - RecentCommands + 1)),
                        new ApiKeyCommand
                        {
                            CommandId = change.CommandId,
                            KeyId = id,
                            Kind = kind,
                        },
                    ],
                }
            );
            LogChanged(id, _state.Current.Revision, change.By);
        }
        // A repeated command is pushed again: the first push may have been cut short.
        var (confirmed, unconfirmed) = await push.SendAsync(Ring(_state.Current));
        return new ApiKeyOutcome
        {
            Key = Find(_state.Current, id).Key,
            Repeated = repeated,
            Confirmed = confirmed,
            Unconfirmed = unconfirmed,
        };
    }

    private static void RequireSame(
        ApiKeyCommand before,
        ApiKeyCommandKind kind,
        ApiKeyChange change
    )
    {
        // The gateway draws a new id for every try to create a key.
        var isSameKey = kind == ApiKeyCommandKind.Create || before.KeyId == change.Id;
        if (!isSameKey || (before.Kind != kind && before.Kind != ApiKeyCommandKind.Unknown))
            throw new ConflictException(
                $"Command ID '{change.CommandId}' was already used for a different command on key '{before.KeyId}'. Use a new ID for each command."
            );
    }

    private ApiKeyRingState Create(ApiKeyRingState now, ApiKeyChange change)
    {
        var problems = ModelPatterns.Problems(change.Models).ToList();
        problems.AddRange(LimitPolicyChecks.Problems(change.Limits));
        if (!ResourceName.IsValid(change.Name))
            problems.Add(
                $"name: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', got '{change.Name}'."
            );
        if (change.Roles.Count == 0 || !change.Roles.All(Enum.IsDefined))
            problems.Add(
                $"roles: expected one or more of {string.Join(", ", Enum.GetNames<AccessRole>()).ToLowerInvariant()}, got '{string.Join(", ", change.Roles)}'."
            );
        if (change.ExpiresAt <= time.GetUtcNow())
            problems.Add($"expiresAt: expected a time in the future, got {change.ExpiresAt:O}.");
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));
        var living = now.Keys.Count(key => key.Key.RevokedAt is null);
        if (living >= options.Value.KeyLimit)
            throw new InvalidInputException(
                $"The limit on API keys has been reached: {living} keys exist ({KeyRingOptions.Section}:{nameof(KeyRingOptions.KeyLimit)}). Revoke unused keys."
            );
        if (now.Keys.Any(key => key.Key.RevokedAt is null && key.Key.Name == change.Name))
            throw new ConflictException(
                $"A key named '{change.Name}' already exists. Rotate or revoke it, or choose another name."
            );
        var added = new ApiKeyCredential
        {
            Key = new ApiKeySnapshot
            {
                Id = change.Id,
                Name = change.Name,
                Roles = [.. change.Roles.Distinct()],
                Models = change.Models,
                CreatedAt = time.GetUtcNow(),
                CreatedBy = change.By,
                ExpiresAt = change.ExpiresAt,
                Limits = change.Limits,
            },
            Digest = change.Digest,
        };
        return now with { Keys = [.. Forget(now.Keys), added] };
    }

    private ApiKeyRingState Rotate(ApiKeyRingState now, ApiKeyChange change)
    {
        var old = Find(now, change.Id);
        if (change.Grace < TimeSpan.Zero || change.Grace > MaxGrace)
            throw new InvalidInputException(
                $"graceSeconds: expected 0 to {MaxGrace.TotalSeconds}, got {change.Grace.TotalSeconds}."
            );
        if (old.Key.RevokedAt is { } revoked)
            throw new ConflictException(
                $"Key '{old.Key.Name}' ({old.Key.Id}) was revoked at {revoked:O}. Create a new key."
            );
        if (old.Key.ExpiresAt <= time.GetUtcNow())
            throw new ConflictException(
                $"Key '{old.Key.Name}' ({old.Key.Id}) expired at {old.Key.ExpiresAt:O}. Create a new key."
            );
        return Replace(
            now,
            old with
            {
                Digest = change.Digest,
                PreviousDigest = old.Digest,
                Key = old.Key with
                {
                    RotatedAt = time.GetUtcNow(),
                    PreviousUntil = time.GetUtcNow() + change.Grace,
                },
            }
        );
    }

    private ApiKeyRingState Revoke(ApiKeyRingState now, ApiKeyChange change)
    {
        var old = Find(now, change.Id);
        return Replace(
            now,
            old with
            {
                Key = old.Key with { RevokedAt = old.Key.RevokedAt ?? time.GetUtcNow() },
            }
        );
    }

    private ApiKeyRingState Limit(ApiKeyRingState now, ApiKeyChange change)
    {
        LimitPolicyChecks.Require(change.Limits);
        var old = Find(now, change.Id);
        return Replace(now, old with { Key = old.Key with { Limits = change.Limits } });
    }

    // Revoked keys stay for the record, as many as may live; the oldest go first.
    private IEnumerable<ApiKeyCredential> Forget(IReadOnlyList<ApiKeyCredential> keys)
    {
        var surplus = keys.Count(key => key.Key.RevokedAt is not null) - options.Value.KeyLimit;
        return keys.Where(key => key.Key.RevokedAt is null || surplus-- <= 0);
    }

    private static ApiKeyRingState Replace(ApiKeyRingState now, ApiKeyCredential changed) =>
        now with
        {
            Keys = [.. now.Keys.Select(key => key.Key.Id == changed.Key.Id ? changed : key)],
        };

    private static ApiKeyCredential Find(ApiKeyRingState now, string id) =>
        now.Keys.FirstOrDefault(key => key.Key.Id == id)
        ?? throw new NotFoundException($"API key '{id}' was not found.");

    private static ApiKeyRing Ring(ApiKeyRingState of) =>
        new() { Revision = of.Revision, Keys = of.Keys };

    [LoggerMessage(LogLevel.Information, "API key {Id} was changed by {By}: revision {Revision}.")]
    private partial void LogChanged(string id, long revision, string by);
}

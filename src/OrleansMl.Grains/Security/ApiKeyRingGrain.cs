using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Grains.Security;

/// <summary>Stores the cluster's API keys and projects. Each change is persisted and then pushed to every silo.</summary>
[GrainType("api-key-ring")]
internal sealed partial class ApiKeyRingGrain(
    [PersistentState("api-key-ring", GrainStorageNames.Default)]
        IPersistentState<ApiKeyRingState> state,
    KeyRingPush push,
    TimeProvider time,
    IOptions<KeyRingOptions> options,
    IGrainContext context,
    ILogger<ApiKeyRingGrain> logger,
    IClusterUpgrade? upgrade = null
) : Grain, IApiKeyRingGrain
{
    // Retries arrive soon after the original command, so a short history is enough.
    private const int RecentCommands = 64;
    private static readonly TimeSpan MaxGrace = TimeSpan.FromDays(30);
    private readonly DurableState<ApiKeyRingState> _state = new(state, context, logger);

    public Task<ApiKeyRing> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Ring(_state.Current));

    public async Task<ApiKeyOutcome> CreateAsync(
        ApiKeyChange change,
        CancellationToken cancellationToken
    )
    {
        // A silo of the previous release could read none of the keys.
        var roles = (change.ProjectRoles?.Values ?? []).Append(change.Roles);
        if (
            roles.Any(some => some?.Contains(AccessRole.Backend) == true)
            && upgrade is not null
            && await upgrade.IsOpenAsync(cancellationToken)
        )
            throw new ConflictException(
                "The role backend is available once the upgrade is finished ('oml upgrade finish'). Until then, use the role trainer."
            );

        return await ChangeAsync(ApiKeyCommandKind.Create, change, Create);
    }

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

        var current = _state.Current;
        var id = change.Id;
        var repeated = false;
        if (current.Commands.FirstOrDefault(c => c.CommandId == change.CommandId) is { } previous)
        {
            RequireSame(previous, kind, change);
            id = previous.KeyId;
            repeated = true;
        }
        else
        {
            await CommitAsync(apply(current, change), change.CommandId, id, kind);
            LogChanged(id, _state.Current.Revision, change.By);
        }

        // Push again for a retried command, because the first push may have been interrupted.
        var (confirmed, unconfirmed) = await push.SendAsync(Ring(_state.Current));
        return new ApiKeyOutcome
        {
            Key = Find(_state.Current, id).Key,
            Repeated = repeated,
            Confirmed = confirmed,
            Unconfirmed = unconfirmed,
        };
    }

    public async Task<ProjectChangeResult> ChangeProjectAsync(
        ProjectChange change,
        CancellationToken cancellationToken
    )
    {
        CommandIds.Check(change.CommandId);

        var current = _state.Current;
        var subject = $"{change.Kind} {change.Project} {change.Share}";
        var previous = current.Commands.FirstOrDefault(c => c.CommandId == change.CommandId);
        if (previous is null)
        {
            var projects = ProjectChanges.Apply(
                current.Projects ?? [],
                [.. current.Keys.Select(key => key.Key).Where(key => key.RevokedAt is null)],
                change,
                time.GetUtcNow()
            );
            var next = current with { Projects = projects };
            await CommitAsync(next, change.CommandId, subject, ApiKeyCommandKind.Project);
        }
        else if (previous.KeyId != subject)
            throw ReusedCommand(change.CommandId);

        var (_, unconfirmed) = await push.SendAsync(Ring(_state.Current));
        return new ProjectChangeResult
        {
            Project = _state.Current.Projects?.FirstOrDefault(p => p.Name == change.Project),
            Unconfirmed = unconfirmed,
        };
    }

    private Task CommitAsync(
        ApiKeyRingState next,
        string commandId,
        string subject,
        ApiKeyCommandKind kind
    ) =>
        _state.CommitAsync(
            next with
            {
                Revision = next.Revision + 1,
                Commands =
                [
                    .. next.Commands.TakeLast(RecentCommands - 1),
                    new ApiKeyCommand
                    {
                        CommandId = commandId,
                        KeyId = subject,
                        Kind = kind,
                    },
                ],
            }
        );

    private static ConflictException ReusedCommand(string commandId) =>
        new(
            $"Command ID '{commandId}' was already used for a different command. Use a new ID for each command."
        );

    private void RequireSame(ApiKeyCommand previous, ApiKeyCommandKind kind, ApiKeyChange change)
    {
        // The gateway generates a new key ID for each attempt to create a key.
        var isSameKey =
            kind == ApiKeyCommandKind.Create
                ? _state.Current.Keys.Any(key =>
                    key.Key.Id == previous.KeyId && key.Key.Name == change.Name
                )
                : previous.KeyId == change.Id;
        if (!isSameKey || (previous.Kind != kind && previous.Kind != ApiKeyCommandKind.Unknown))
            throw ReusedCommand(change.CommandId);
    }

    private ApiKeyRingState Create(ApiKeyRingState current, ApiKeyChange change)
    {
        var problems = ModelPatterns.Problems(change.Models).ToList();
        problems.AddRange(LimitPolicyChecks.Problems(change.Limits));
        if (!ResourceName.IsValid(change.Name))
            problems.Add(
                $"name: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', got '{change.Name}'."
            );
        problems.AddRange(RoleProblems(change, new ProjectTable(current.Projects ?? [])));
        if (change.ExpiresAt <= time.GetUtcNow())
            problems.Add($"expiresAt: expected a time in the future, got {change.ExpiresAt:O}.");
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));

        var activeKeys = current.Keys.Count(key => key.Key.RevokedAt is null);
        if (activeKeys >= options.Value.KeyLimit)
            throw new InvalidInputException(
                $"The limit on API keys has been reached: {activeKeys} keys exist ({KeyRingOptions.Section}:{nameof(KeyRingOptions.KeyLimit)}). Revoke unused keys."
            );
        if (current.Keys.Any(key => key.Key.RevokedAt is null && key.Key.Name == change.Name))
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
                ProjectRoles = change.ProjectRoles is { Count: > 0 } ? change.ProjectRoles : null,
                Models = change.Models,
                CreatedAt = time.GetUtcNow(),
                CreatedBy = change.By,
                ExpiresAt = change.ExpiresAt,
                Limits = change.Limits,
            },
            Digest = change.Digest,
        };
        return current with { Keys = [.. PruneRevoked(current.Keys), added] };
    }

    private static IEnumerable<string> RoleProblems(ApiKeyChange change, ProjectTable projects)
    {
        var expected =
            $"one or more of {string.Join(", ", Enum.GetNames<AccessRole>()).ToLowerInvariant()}";
        var byProject = change.ProjectRoles ?? new Dictionary<string, IReadOnlyList<AccessRole>>();
        if (change.Roles.Count + byProject.Count == 0 || !change.Roles.All(Enum.IsDefined))
            yield return $"roles: expected {expected}, got '{string.Join(", ", change.Roles)}'.";

        foreach (var (project, roles) in byProject)
        {
            if (project != AccessGrant.AllProjects && !projects.Exists(project))
                yield return $"projectRoles: project '{project}' does not exist. Create it with 'oml project create'.";
            if (roles is not { Count: > 0 } || !roles.All(Enum.IsDefined))
                yield return $"projectRoles.{project}: expected {expected}, got '{string.Join(", ", roles ?? [])}'.";
        }
    }

    private ApiKeyRingState Rotate(ApiKeyRingState current, ApiKeyChange change)
    {
        var old = Find(current, change.Id);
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
            current,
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

    private ApiKeyRingState Revoke(ApiKeyRingState current, ApiKeyChange change)
    {
        var old = Find(current, change.Id);
        return Replace(
            current,
            old with
            {
                Key = old.Key with { RevokedAt = old.Key.RevokedAt ?? time.GetUtcNow() },
            }
        );
    }

    private ApiKeyRingState Limit(ApiKeyRingState current, ApiKeyChange change)
    {
        LimitPolicyChecks.Require(change.Limits);
        var old = Find(current, change.Id);
        return Replace(current, old with { Key = old.Key with { Limits = change.Limits } });
    }

    // Keep up to KeyLimit revoked keys for the record, and drop the oldest first.
    private IEnumerable<ApiKeyCredential> PruneRevoked(IReadOnlyList<ApiKeyCredential> keys)
    {
        var surplus = keys.Count(key => key.Key.RevokedAt is not null) - options.Value.KeyLimit;
        return keys.Where(key => key.Key.RevokedAt is null || surplus-- <= 0);
    }

    private static ApiKeyRingState Replace(ApiKeyRingState current, ApiKeyCredential changed) =>
        current with
        {
            Keys = [.. current.Keys.Select(key => key.Key.Id == changed.Key.Id ? changed : key)],
        };

    private static ApiKeyCredential Find(ApiKeyRingState current, string id) =>
        current.Keys.FirstOrDefault(key => key.Key.Id == id)
        ?? throw new NotFoundException($"API key '{id}' was not found.");

    private static ApiKeyRing Ring(ApiKeyRingState source) =>
        new()
        {
            Revision = source.Revision,
            Keys = source.Keys,
            Projects = source.Projects,
        };

    [LoggerMessage(LogLevel.Information, "API key {Id} was changed by {By}: revision {Revision}.")]
    private partial void LogChanged(string id, long revision, string by);
}

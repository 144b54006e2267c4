namespace OrleansMl.Services.Membership;

/// <summary>An activation's claim on one of its stored states. It is used only on the grain's scheduler.</summary>
/// <param name="heldETag">Returns the ETag that the activation holds.</param>
/// <param name="readStoredETag">Reads the ETag in the database.</param>
internal sealed class StateClaim(
    Func<string?> heldETag,
    Func<CancellationToken, Task<string?>> readStoredETag
)
{
    private long _accessesStarted;
    private long _accessesEnded;

    /// <summary>Runs a read, write or clear, each of which changes the ETag.</summary>
    public async Task AccessAsync(Func<Task> access)
    {
        _accessesStarted++;
        try
        {
            await access();
        }
        finally
        {
            _accessesEnded++;
        }
    }

    /// <summary>Checks whether another activation has read, created or deleted the state.</summary>
    public async Task<bool> IsLostAsync(CancellationToken cancellationToken)
    {
        // A concurrent write changes the ETag too, and fails by itself if the claim is lost.
        var accesses = _accessesEnded;
        if (_accessesStarted != accesses)
            return false;

        var stored = await readStoredETag(cancellationToken);
        var held = heldETag() is { Length: > 0 } tag ? tag : null;
        return _accessesStarted == accesses && stored != held;
    }
}

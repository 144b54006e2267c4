using System.Globalization;
using Orleans.Storage;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Writes the rows of Orleans' ADO.NET grain storage through <see cref="GroupedStatements"/>. Orleans' provider does everything else: reads,
/// clears, keys that are not plain strings, and any write that did not succeed here, so conflicts and outages are found as it finds them.
/// </summary>
internal sealed class GroupedGrainStorage(
    IGrainStorage provider,
    Database database,
    IGrainStorageSerializer serializer,
    string serviceId
) : IVersionedGrainStorage
{
    private const string Insert =
        "INSERT INTO OrleansStorage (ServiceId, GrainTypeHash, GrainIdHash, GrainTypeString, GrainIdN0, GrainIdN1, GrainIdExtensionString, PayloadBinary, ModifiedOn, Version) VALUES (@service, @name_hash, @key_hash, @name, @n0, @n1, @key, @payload, CURRENT_TIMESTAMP, @version) ON CONFLICT DO NOTHING";

    private const string Update =
        $"UPDATE OrleansStorage SET PayloadBinary = @payload, ModifiedOn = CURRENT_TIMESTAMP, Version = @version WHERE {GrainStateRow.Condition} AND Version = @version - 1";

    private readonly NumericGrainKeys _numericKeys = new(provider, database);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        DescribeFailureAsync(async () =>
        {
            var stored = await _numericKeys.FindAsync<T>(stateName, grainId);
            await provider.ReadStateAsync(stateName, stored, grainState, CancellationToken.None);
        });

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        DescribeFailureAsync(async () =>
        {
            var stored = await _numericKeys.FindAsync<T>(stateName, grainId);
            await provider.ClearStateAsync(stateName, stored, grainState, CancellationToken.None);
        });

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        DescribeFailureAsync(async () =>
        {
            var stored = await _numericKeys.ClaimAsync(stateName, grainId);
            if (!IsPlain(stateName, stored) || !await TryWriteAsync(stateName, stored, grainState))
                await provider.WriteStateAsync(
                    stateName,
                    stored,
                    grainState,
                    CancellationToken.None
                );
        });

    public async Task<string?> ReadETagAsync<T>(
        string stateName,
        GrainId grainId,
        CancellationToken cancellationToken
    )
    {
        var stored = await _numericKeys.FindAsync<T>(stateName, grainId);
        var version = await database.ScalarAsync(
            "read the ETag of a grain's state",
            $"SELECT Version FROM OrleansStorage WHERE {GrainStateRow.Condition}",
            cancellationToken,
            GrainStateRow.Identify(serviceId, stateName, stored)
        );
        return version is IFormattable number
            ? number.ToString(null, CultureInfo.InvariantCulture)
            : null;
    }

    // Orleans would wrap any other exception in one whose message holds the stack trace, and messages reach callers.
    private async Task DescribeFailureAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (Exception error) when (error is not OrleansException)
        {
            throw new OrleansException(
                $"Grain storage in the database {database.Location} failed: {error.Message}",
                error
            );
        }
    }

    // Orleans stores a key that looks like a number or a GUID in other columns, and shortens a name that looks like a generic type.
    private static bool IsPlain(string stateName, GrainId grainId) =>
        !grainId.TryGetGuidKey(out _, out _)
        && !grainId.TryGetIntegerKey(out _, out _)
        && stateName.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');

    private async Task<bool> TryWriteAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState
    )
    {
        var isNew = string.IsNullOrWhiteSpace(grainState.ETag);
        var version = isNew ? 1 : int.Parse(grainState.ETag!, CultureInfo.InvariantCulture) + 1;
        var changed = await database.Grouped.TryRunAsync(
            isNew ? Insert : Update,
            CancellationToken.None,
            [
                .. GrainStateRow.Identify(serviceId, stateName, grainId),
                ("payload", serializer.Serialize(grainState.State).ToArray()),
                ("version", version),
            ]
        );
        if (changed != 1)
            return false;

        grainState.ETag = version.ToString(CultureInfo.InvariantCulture);
        grainState.RecordExists = true;
        return true;
    }
}

using System.Globalization;
using System.Text;
using Orleans.Storage;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Writes the rows of Orleans' ADO.NET grain storage through <see cref="GroupCommit"/>. Orleans' provider does everything else: reads,
/// clears, keys that are not plain strings, and any write that did not succeed here, so conflicts and outages are reported as it reports them.
/// </summary>
internal sealed class GroupedGrainStorage(
    IGrainStorage provider,
    Database database,
    IGrainStorageSerializer serializer,
    string serviceId
) : IGrainStorage
{
    private const string Insert =
        "INSERT INTO OrleansStorage (ServiceId, GrainTypeHash, GrainIdHash, GrainTypeString, GrainIdN0, GrainIdN1, GrainIdExtensionString, PayloadBinary, ModifiedOn, Version) VALUES (@service, @name_hash, @key_hash, @name, 0, 0, @key, @payload, CURRENT_TIMESTAMP, @version) ON CONFLICT DO NOTHING";

    private const string Update =
        "UPDATE OrleansStorage SET PayloadBinary = @payload, ModifiedOn = CURRENT_TIMESTAMP, Version = @version WHERE GrainIdHash = @key_hash AND GrainTypeHash = @name_hash AND ServiceId = @service AND GrainTypeString = @name AND GrainIdN0 = 0 AND GrainIdN1 = 0 AND COALESCE(GrainIdExtensionString, '') = @key AND Version = @version - 1";

    private readonly NumericGrainKeys _numericKeys = new(provider, database);

    public async Task ReadStateAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState
    )
    {
        var stored = await _numericKeys.FindAsync<T>(stateName, grainId);
        await provider.ReadStateAsync(stateName, stored, grainState, CancellationToken.None);
    }

    public async Task ClearStateAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState
    )
    {
        var stored = await _numericKeys.FindAsync<T>(stateName, grainId);
        await provider.ClearStateAsync(stateName, stored, grainState, CancellationToken.None);
    }

    public async Task WriteStateAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState
    )
    {
        var stored = await _numericKeys.ClaimAsync(stateName, grainId);
        if (!IsPlain(stateName, stored) || !await TryWriteAsync(stateName, stored, grainState))
            await provider.WriteStateAsync(stateName, stored, grainState, CancellationToken.None);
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
        var key = grainId.Key.ToString();
        // Orleans hashes a key's bytes in reverse order on little-endian machines.
        var keyBytes = Encoding.UTF8.GetBytes(key);
        if (BitConverter.IsLittleEndian)
            Array.Reverse(keyBytes);

        var isNew = string.IsNullOrWhiteSpace(grainState.ETag);
        var version = isNew ? 1 : int.Parse(grainState.ETag!, CultureInfo.InvariantCulture) + 1;
        var changed = await database.Grouped.TryRunAsync(
            isNew ? Insert : Update,
            CancellationToken.None,
            ("service", serviceId),
            ("name", stateName),
            ("name_hash", (int)StableHash.ComputeHash(Encoding.UTF8.GetBytes(stateName))),
            ("key", key),
            ("key_hash", (int)StableHash.ComputeHash(keyBytes)),
            ("payload", serializer.Serialize(grainState.State).ToArray()),
            ("version", version)
        );
        if (changed != 1)
            return false;

        grainState.ETag = version.ToString(CultureInfo.InvariantCulture);
        grainState.RecordExists = true;
        return true;
    }
}

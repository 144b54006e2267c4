using System.Text;
using OrleansMl.Benchmarks.Federated;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>
/// Copies the rows of an imported model under other names. This takes seconds where thousands of imports take minutes, and it leaves all
/// grains inactive, as they are after a restart.
/// </summary>
internal static class ModelCopies
{
    public static async Task CreateAsync(
        BenchDatabase database,
        string original,
        string[] names,
        CancellationToken cancellationToken
    )
    {
        // The model's state, and that of its version.
        foreach (var suffix in (string[])["", "@1"])
            await database.QueryAsync(
                """
                INSERT INTO OrleansStorage (ServiceId, GrainTypeHash, GrainIdHash, GrainTypeString, GrainIdN0, GrainIdN1, GrainIdExtensionString, PayloadBinary, ModifiedOn, Version)
                SELECT ServiceId, GrainTypeHash, copy.hash, GrainTypeString, 0, 0, copy.name || @suffix,
                    convert_to(replace(convert_from(PayloadBinary, 'UTF8'), @original, copy.name), 'UTF8'), ModifiedOn, 1
                FROM OrleansStorage, unnest(@names, @hashes) AS copy (name, hash)
                WHERE GrainIdExtensionString = @original || @suffix AND GrainTypeString IN ('model', 'model-version')
                """,
                cancellationToken,
                ("original", original),
                ("suffix", suffix),
                ("names", names),
                ("hashes", Array.ConvertAll(names, name => HashOf(name + suffix)))
            );

        await database.QueryAsync(
            """
            INSERT INTO oml_catalogue (kind, key, status, created_ticks, summary)
            SELECT kind, replace(key, @original, name), status, created_ticks, replace(summary, @original, name)
            FROM oml_catalogue, unnest(@names) AS name
            WHERE kind IN ('model', 'model-version', 'derivation') AND strpos(key, @original) > 0
            """,
            cancellationToken,
            ("original", original),
            ("names", names)
        );
    }

    // Orleans hashes a key's bytes in reverse order.
    private static int HashOf(string key)
    {
        var bytes = Encoding.UTF8.GetBytes(key);
        Array.Reverse(bytes);
        return (int)StableHash.ComputeHash(bytes);
    }
}

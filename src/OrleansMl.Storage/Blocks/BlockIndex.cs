using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Blocks;

/// <summary>
/// A stream's narrow index, from 64-bit hashes to positions. It is not unique, so the caller checks each hit against its block. The
/// statements join the caller's batch, which begins with <see cref="Prepare"/>.
/// </summary>
internal sealed class BlockIndex(Database database, string stream)
{
    public long Scope { get; } = (long)Hash(stream);

    /// <summary>Returns a hash that nobody can make collide with that of a given string. Stored indexes depend on it.</summary>
    public static UInt128 Hash(string text)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), digest);
        return BinaryPrimitives.ReadUInt128LittleEndian(digest);
    }

    /// <summary>Makes PostgreSQL use indexes until the transaction ends. It would keep the plans that it made while the tables were small.</summary>
    public static SqlStatement[] Prepare(Database database) =>
        database is PostgreSqlDatabase
            ?
            [
                new(
                    "SELECT set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true)"
                )
                {
                    OnRow = static _ => { },
                },
            ]
            : [];

    /// <summary>Adds entries, none of which may exist.</summary>
    public SqlStatement Add(IEnumerable<(long Hash, long Position)> entries) =>
        WithEntries(
            "INSERT INTO oml_block_index (scope, hash, position) SELECT @scope, given.* FROM @rows",
            entries
        );

    // With a join, PostgreSQL could read the whole scope. A subquery with a limit is run for each row.
    public SqlStatement Remove(IEnumerable<(long Hash, long Position)> entries) =>
        WithEntries(
            database is PostgreSqlDatabase
                ? """
                DELETE FROM oml_block_index WHERE ctid = ANY (ARRAY (
                    SELECT (SELECT ctid FROM oml_block_index WHERE scope = @scope AND hash = given.hash AND position = given.place LIMIT 1) FROM @rows))
                """
                : "DELETE FROM oml_block_index WHERE scope = @scope AND hash = @hash AND position = @place",
            entries
        );

    /// <summary>Returns a SELECT of the distinct positions of some hashes, at most the highest <c>@limit</c> of each. See <see cref="Bind"/>.</summary>
    public string SelectPositions =>
        database is PostgreSqlDatabase
            ? """
                SELECT DISTINCT found.position FROM unnest(@hashes) AS wanted (hash) CROSS JOIN LATERAL (
                    SELECT position FROM oml_block_index WHERE scope = @scope AND hash = wanted.hash ORDER BY position DESC LIMIT @limit) AS found
                """
            : """
                SELECT DISTINCT found.position FROM json_each(@hashes) AS wanted CROSS JOIN oml_block_index AS found
                WHERE found.scope = @scope AND found.hash = wanted.value AND found.position IN (
                    SELECT position FROM oml_block_index WHERE scope = @scope AND hash = wanted.value ORDER BY position DESC LIMIT @limit)
                """;

    /// <summary>Returns the parameters of <see cref="SelectPositions"/>.</summary>
    public (string, object?)[] Bind(IEnumerable<long> hashes, int limit)
    {
        long[] sorted = [.. hashes.Distinct().Order()];
        return
        [
            ("scope", Scope),
            ("hashes", database is PostgreSqlDatabase ? sorted : DatabaseText.Json(sorted)),
            ("limit", (long)limit),
        ];
    }

    // In the index's order, neighboring entries share their pages.
    private SqlStatement WithEntries(string sql, IEnumerable<(long Hash, long Position)> entries)
    {
        (long Hash, long Position)[] sorted = [.. entries];
        Array.Sort(sorted);
        return new(sql, ("scope", Scope))
        {
            Rows =
            [
                ("hash", Array.ConvertAll(sorted, entry => entry.Hash)),
                ("place", Array.ConvertAll(sorted, entry => entry.Position)),
            ],
        };
    }
}

using System.Data;
using System.Data.Common;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Reads an upload with one query per chunk, so that a slow reader holds no connection.</summary>
internal sealed class PostgreSqlChunkStream(
    Database database,
    ArtifactId id,
    Guid upload,
    int chunkBytes,
    long offset
) : ForwardStream
{
    private const string Sql =
        "SELECT data FROM oml_artifact_chunk WHERE upload = @upload AND ordinal = @ordinal";

    private byte[] _chunk = [];
    private int _ordinal = -1;
    private long _position = offset;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    private int Wanted => checked((int)(_position / chunkBytes));

    public override int Read(Span<byte> buffer)
    {
        if (Wanted != _ordinal)
        {
            using var connection = database.DataSource.OpenConnection();
            using var command = CreateQuery(connection);
            using var row = command.ExecuteReader(CommandBehavior.SequentialAccess);
            using var data = row.Read() ? row.GetStream(0) : throw Missing();
            data.ReadExactly(Reserve(data).Span);
            _ordinal = Wanted;
        }
        return Copy(buffer);
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (Wanted != _ordinal)
            _ordinal = await database.ExecuteAsync("read an artifact", LoadAsync, cancellationToken)
                ? Wanted
                : throw Missing();
        return Copy(buffer.Span);
    }

    private async Task<bool> LoadAsync(DbConnection connection, CancellationToken token)
    {
        await using var command = CreateQuery(connection);
        await using var row = await command.ExecuteReaderAsync(
            CommandBehavior.SequentialAccess,
            token
        );
        if (!await row.ReadAsync(token))
            return false;

        await using var data = row.GetStream(0);
        await data.ReadExactlyAsync(Reserve(data), token);
        return true;
    }

    private DbCommand CreateQuery(DbConnection connection) =>
        connection.CreateCommand(Sql, ("upload", upload), ("ordinal", Wanted));

    // An array for each chunk would go to the large object heap, and cause full garbage collections.
    private Memory<byte> Reserve(Stream data)
    {
        if (_chunk.Length != data.Length)
            _chunk = new byte[data.Length];
        return _chunk;
    }

    private ArtifactCorruptException Missing() =>
        new(
            Invariant(
                $"Chunk {Wanted} of artifact {id} is missing in the database {database.Location}. Either the artifact was deleted during the read, or the table is damaged."
            )
        );

    private int Copy(Span<byte> buffer)
    {
        var at = (int)(_position - (long)_ordinal * chunkBytes);
        var count = Math.Min(buffer.Length, Math.Max(0, _chunk.Length - at));
        _chunk.AsSpan(at, count).CopyTo(buffer);
        _position += count;
        return count;
    }
}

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
            using var command = connection.CreateCommand(
                Sql,
                ("upload", upload),
                ("ordinal", Wanted)
            );
            Take(command.ExecuteScalar());
        }
        return Copy(buffer);
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (Wanted != _ordinal)
            Take(
                await database.ScalarAsync(
                    "read an artifact",
                    Sql,
                    cancellationToken,
                    ("upload", upload),
                    ("ordinal", Wanted)
                )
            );
        return Copy(buffer.Span);
    }

    private void Take(object? data)
    {
        _chunk =
            data as byte[]
            ?? throw new ArtifactCorruptException(
                Invariant(
                    $"Chunk {Wanted} of artifact {id} is missing in the database {database.Location}. Either the artifact was deleted during the read, or the table is damaged."
                )
            );
        _ordinal = Wanted;
    }

    private int Copy(Span<byte> buffer)
    {
        var at = (int)(_position - (long)_ordinal * chunkBytes);
        var count = Math.Min(buffer.Length, Math.Max(0, _chunk.Length - at));
        _chunk.AsSpan(at, count).CopyTo(buffer);
        _position += count;
        return count;
    }
}

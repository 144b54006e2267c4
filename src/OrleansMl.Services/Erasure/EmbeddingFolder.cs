namespace OrleansMl.Services.Erasure;

/// <summary>The folder in which this silo's workers cache embeddings.</summary>
internal sealed record EmbeddingFolder(string Path)
{
    /// <summary>Deletes the embeddings, and returns their number. The lock files at the top stay, because workers may hold them.</summary>
    public int Clear()
    {
        var deleted = 0;
        foreach (
            var file in Directory.Exists(Path)
                ? Directory.GetDirectories(Path).SelectMany(Directory.GetFiles)
                : []
        )
        {
            File.Delete(file);
            deleted++;
        }
        return deleted;
    }
}

namespace OrleansMl.Gateway.Datasets;

/// <summary>Copies an upload to a file.</summary>
internal static class SpooledCopy
{
    private const int BufferBytes = 128 * 1024;

    /// <summary>Copies the stream and returns the byte count.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="spool">Checked for free space.</param>
    /// <param name="limit">The size limit in bytes.</param>
    /// <param name="tooLarge">Creates the error for exceeding the limit.</param>
    public static async Task<long> ToFileAsync(
        Stream source,
        string path,
        Spool spool,
        long limit,
        Func<Exception> tooLarge,
        CancellationToken cancellationToken
    )
    {
        await using var file = new FileStream(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                Options = FileOptions.Asynchronous,
                BufferSize = 0,
            }
        );
        await using var upload = new UploadStream(source, spool, limit, tooLarge);
        await upload.CopyToAsync(file, BufferBytes, cancellationToken);
        return upload.Position;
    }
}

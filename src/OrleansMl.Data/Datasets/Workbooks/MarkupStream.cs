using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Rejects a workbook part with an implausibly long text node or tag, which an XML reader would buffer whole.</summary>
internal sealed class MarkupStream(Stream part, string name, int longest) : ForwardStream
{
    private long _run;

    public override int Read(Span<byte> buffer)
    {
        var read = part.Read(buffer);
        var got = buffer[..read];
        var first = got.IndexOf((byte)'<');
        _run = first < 0 ? _run + read : Math.Max(_run + first, read - got.LastIndexOf((byte)'<'));
        if (_run > longest)
            throw new InvalidInputException(
                Invariant(
                    $"{name}: a string in the workbook is too long. Only strings of at most {longest} bytes are allowed (Data:{nameof(DataOptions.MaxRecordLength)})."
                )
            );
        if (first >= 0)
            _run = read - got.LastIndexOf((byte)'<');
        return read;
    }

    protected override void Dispose(bool disposing)
    {
        part.Dispose();
        base.Dispose(disposing);
    }
}

using System.Buffers;
using System.Text;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>Writes CSV with a file's original columns, the predictions, and a final column of per-row notes.</summary>
internal sealed class CsvRows : IRowFormat
{
    private const string Note = "note";

    private readonly ModelSignature _signature;
    private readonly TableInputs _inputs;
    private readonly IReadOnlyList<PredictionColumn> _predictionColumns;
    private readonly List<string> _names;
    private readonly bool _hasIds;
    private readonly StringBuilder _text = new();

    public CsvRows(ModelSignature signature, TableInputs inputs, bool isExplained, bool hasIds)
    {
        _signature = signature;
        _inputs = inputs;
        _hasIds = hasIds;
        _predictionColumns =
        [
            .. PredictionColumn.Of(signature),
            .. PredictionColumn.OfClasses(signature),
            .. isExplained ? PredictionColumn.OfExplanation(signature) : [],
        ];
        _names = [.. inputs.Columns.Skip(inputs.Written).Select(column => column.Name)];
        var taken = _names.ToHashSet();
        string[] last = hasIds ? ["prediction_id", "prediction_row", Note] : [Note];
        foreach (var name in _predictionColumns.Select(answer => answer.Name).Concat(last))
        {
            var free = name;
            for (var i = 2; !taken.Add(free); i++)
                free = $"{name}_{i}";
            _names.Add(free);
        }
    }

    public string ContentType => "text/csv; charset=utf-8";

    public void WriteHead(IBufferWriter<byte> target)
    {
        for (var i = 0; i < _names.Count; i++)
            CsvText.Append(_text, _names[i], i == 0);
        Flush(target);
    }

    public void Write(IBufferWriter<byte> target, RowPredictions answers)
    {
        var outputs = answers.Response?.Outputs.Select(output => new TensorRows(output)).ToList();
        var columns = _predictionColumns.Select(column =>
            outputs is null ? null : column.Find(outputs)
        );
        TensorRows?[] found = [.. columns];
        var classes = answers.Response is { } response
            ? PredictedClasses.Find(response, _signature)
            : null;
        foreach (var (row, answer, rejected) in answers.Each())
        {
            for (var i = _inputs.Written; i < _inputs.Columns.Count; i++)
                CsvText.Append(
                    _text,
                    answers.Batch.Columns[i].Texts![row] ?? "",
                    i == _inputs.Written
                );
            for (var i = 0; i < found.Length; i++)
                CsvText.Append(
                    _text,
                    answer < 0 || found[i] is not { } output
                        ? ""
                        : _predictionColumns[i].Text(output, answer, classes),
                    false
                );
            if (_hasIds)
                AppendId(answer < 0 ? null : answers.PredictionId, answer);
            CsvText.Append(
                _text,
                rejected is null
                    ? string.Join("; ", answers.Notes(row))
                    : $"no answer: line {answers.Batch.Lines[row]}, {rejected}",
                false
            );
            Flush(target);
        }
    }

    private void AppendId(string? id, int row)
    {
        CsvText.Append(_text, id ?? "", false);
        CsvText.Append(_text, id is null ? "" : $"{row}", false);
    }

    private void Flush(IBufferWriter<byte> target)
    {
        _text.Append("\r\n");
        Encoding.UTF8.GetBytes(_text.ToString(), target);
        _text.Clear();
    }
}

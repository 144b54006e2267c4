using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Lakes;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Unifies the columns of several Parquet files and decides which to skip.</summary>
internal sealed class ParquetPlan
{
    // The prefix that pandas gives an unnamed index.
    private const string UnnamedIndexPrefix = "__index_level_";

    private readonly DatasetImportRequest _request;
    private readonly DataOptions _options;
    private readonly Dictionary<string, string> _leftOut = [];
    private readonly Dictionary<string, ParquetColumn> _columns = [];
    private readonly Dictionary<string, string> _becameText = [];
    private readonly List<string> _notes = [];
    private readonly HashSet<string> _optional = [];
    private readonly string _first;

    /// <param name="isWhole">Whether to scan all values and skip columns whose values contradict their type.</param>
    public ParquetPlan(DatasetImportRequest request, DataOptions options, bool isWhole)
    {
        _request = request;
        _options = options;
        List<List<string>> names = [];
        foreach (var source in request.Files)
        {
            using var file = new ParquetFile(source, options);
            var known = file.Rows == 0 ? AddKnown(file) : [];
            names.Add([.. file.Columns.Select(c => c.Column.Name).Union(known)]);
            _notes.AddRange(file.Notes);
            foreach (var (name, reason) in file.LeftOut.ExceptBy(known, column => column.Key))
                LeaveOut(file, name, reason);
            foreach (var column in file.Columns.ExceptBy(known, column => column.Column.Name))
            {
                if (source.SkippedColumns.Contains(column.Column.Name))
                    LeaveOut(file, column.Column.Name, ColumnUnion.SkippedElsewhere);
                Add(file, column);
            }
            if (!isWhole || file.Rows == 0)
                continue;
            foreach (var column in file.Columns)
                if (_columns.ContainsKey(column.Column.Name))
                    Try(file, column);
        }
        names.ForEach(ofFile => ofFile.RemoveAll(name => !_columns.ContainsKey(name)));
        var widest = ColumnUnion.FindWidest(request.Files, names.Select(ofFile => ofFile.Count));
        _first = request.Files[widest].Name;
        if (ColumnUnion.Applies(request.Files))
            AllowAbsent(names[widest], names);
        Schema = [.. names[widest].Select(name => _columns[name].Column)];
        CheckRequested();
    }

    /// <summary>The columns that are read, with their kinds.</summary>
    public IReadOnlyList<DatasetColumn> Schema { get; }

    /// <inheritdoc cref="IRowSource.SkippedColumns"/>
    public IReadOnlyCollection<string> SkippedColumns => _leftOut.Keys;

    /// <summary>Notes for the user about skipped or reinterpreted columns.</summary>
    public IEnumerable<string> Notes =>
        _leftOut
            .Select(l => $"'{l.Key}' was skipped: {l.Value}")
            .Concat(_becameText.Select(t => $"'{t.Key}' was read as text, because {t.Value}"))
            .Concat(_notes.Distinct());

    /// <summary>The columns of a file in the schema's order.</summary>
    public ParquetColumn[] Match(ParquetFile file)
    {
        var names = Schema.Select(c => c.Name).ToHashSet();
        var extra = file.Columns.FirstOrDefault(c =>
            !names.Contains(c.Column.Name) && !_leftOut.ContainsKey(c.Column.Name)
        );
        if (extra is not null)
            throw new InvalidInputException(
                $"{file.Name}: this file has a column '{extra.Column.Name}', but {_first} does not. All files must have the same columns."
            );
        return
        [
            .. Schema.Select(s =>
            {
                if (file.Columns.FirstOrDefault(c => c.Column.Name == s.Name) is not { } column)
                    return _optional.Contains(s.Name)
                        ? ParquetColumn.Absent(s, new ParquetType(s.Kind))
                        : throw new InvalidInputException(
                            $"{file.Name}: column '{s.Name}' is missing, but is present in {_first}. All files must have the same columns."
                        );
                if (column.Type.IsEmpty && s.Kind is ColumnKind.ImageFile)
                    return ParquetColumn.Absent(s, column.Type);
                return
                    Fit(column, s.Kind) is { } fits
                    && fits.Column.Kind == s.Kind
                    && fits.Column.Shape.SequenceEqual(s.Shape)
                    ? fits
                    : throw new InvalidInputException(
                        $"{file.Name}: column '{s.Name}' has the type {DatasetSchemas.Describe(column.Column)}. The column must have the type {DatasetSchemas.Describe(s)}, as it does in the first file, {_request.Files[0].Name}."
                    );
            }),
        ];
    }

    private void AllowAbsent(List<string> all, List<List<string>> byFile)
    {
        var sets = byFile.ConvertAll(names => names.ToHashSet());
        foreach (var name in all.Where(name => _columns[name].Column.Kind is not ColumnKind.Image))
        {
            var lacking = _request.Files.Where((_, i) => !sets[i].Contains(name)).ToList();
            if (lacking.Count == 0)
                continue;

            _optional.Add(name);
            _notes.Add(ColumnUnion.Describe(name, lacking));
            // A vector cannot be missing.
            if (_columns[name].Column.Kind is ColumnKind.Vector)
                _columns[name] = _columns[name].As(ColumnKind.Tensor)!;
        }
    }

    /// <summary>Gives a file without rows the dataset's columns, since only values show the length of a list or an image.</summary>
    private List<string> AddKnown(ParquetFile file)
    {
        List<DatasetColumn> known =
        [
            .. file
                .Columns.Select(column => column.Column.Name)
                .Concat(file.LeftOut.Keys)
                .Select(FindKnown)
                .OfType<DatasetColumn>(),
        ];
        foreach (var column in known)
            _columns[column.Name] = ParquetColumn.Absent(column, new ParquetType(column.Kind));
        return known.ConvertAll(column => column.Name);
    }

    private void Add(ParquetFile file, ParquetColumn column)
    {
        var name = column.Column.Name;
        if (_leftOut.ContainsKey(name))
            return;
        if (
            name.StartsWith(UnnamedIndexPrefix, StringComparison.Ordinal)
            && column.Column.Kind == ColumnKind.Integer
            && !IsNeeded(name)
        )
        {
            LeaveOut(file, name, "it contains the row numbers stored by pandas");
            return;
        }
        if (
            (
                column is { Range: not null } or { Composed: not null }
                || column.Column.Kind is ColumnKind.ImageFile
                || (column.Column.Kind is ColumnKind.Tensor && _request.Files[0].Source is null)
            )
            && _request.AppendTo is not null
            && !IsNeeded(name)
        )
        {
            LeaveOut(
                file,
                name,
                $"it {(column.Range is not null ? "is a pandas index" : column.Column.Kind is ColumnKind.Tensor ? "holds tensors" : column.Composed is null ? "holds images" : "holds lists")}, and the dataset has no such column"
            );
            return;
        }
        if (_request.PersonalData.Protects(name))
            column = column.As(ColumnKind.Text) ?? column;
        else if (_request.ColumnKinds.TryGetValue(name, out var requested))
            column = column.As(requested)
                ?? throw new InvalidInputException(
                    $"{file.Name}: column '{name}' cannot be read as the requested type {requested}, because its type in the file is {DatasetSchemas.Describe(column.Column)}."
                );
        else if (KnownKind(name) is { } known)
            column = column.As(known) ?? column;
        else if (column.ClassNames is not null)
        {
            column = column.As(ColumnKind.Text)!;
            _becameText.TryAdd(name, "the file's metadata names its classes");
        }
        if (column.Type.Coding is ParquetCoding.Duration)
        {
            RequireKnownUnit(file, column);
            _notes.Add(ArrowDurations.Describe(column));
        }
        column = UnifyLists(column);
        // A column may be empty in one file, or integer in one and floating-point in another.
        if (
            !_columns.TryGetValue(name, out var before)
            || before.Type.IsEmpty
            || (before.Column.Kind, column.Column.Kind) == (ColumnKind.Integer, ColumnKind.Number)
            || (before.Column.Kind, column.Column.Kind) == (ColumnKind.Vector, ColumnKind.Tensor)
        )
            _columns[name] = column;
        else if (column.Column is { Kind: ColumnKind.Vector, Datatype: null })
            _columns[name] = before with { Column = before.Column with { Datatype = null } };
    }

    // A column of integers does not record the unit of its durations.
    private void RequireKnownUnit(ParquetFile file, ParquetColumn column)
    {
        var name = column.Column.Name;
        if (column.Column.Kind is not ColumnKind.Integer)
            return;

        var found =
            $"{file.Name}: column '{name}' holds durations in {ArrowDurations.UnitOf(column)}";
        if (!_request.ColumnKinds.ContainsKey(name))
            throw new InvalidInputException(
                $"{found}, but the dataset has integers of an unknown unit. If the units are the same, pass --column {name}=integer. Otherwise import all files again, which converts them to seconds."
            );
        if (
            _columns.GetValueOrDefault(name) is { Type.Coding: ParquetCoding.Duration } other
            && other.Type.Unit != column.Type.Unit
        )
            throw new InvalidInputException(
                $"{found}, but another file has {ArrowDurations.UnitOf(other)}. Omit --column {name}=integer to convert both to seconds."
            );
    }

    /// <summary>Reads integer lists as tensors if other files or the earlier rows have another length.</summary>
    private ParquetColumn UnifyLists(ParquetColumn column)
    {
        var name = column.Column.Name;
        if (column.Column is not { Kind: ColumnKind.Vector, Datatype: not null })
            return column;

        var other = _columns.GetValueOrDefault(name)?.Column ?? FindKnown(name);
        return
            other is { Kind: ColumnKind.Vector, Datatype: not null }
            && !other.Shape.SequenceEqual(column.Column.Shape)
            ? column.As(ColumnKind.Tensor)!
            : AllowRounding(column);
    }

    /// <summary>Treats integer lists as floats if the user asked for a vector, or if the earlier rows are floats.</summary>
    private ParquetColumn AllowRounding(ParquetColumn column) =>
        _request.ColumnKinds.GetValueOrDefault(column.Column.Name) is ColumnKind.Vector
        || FindKnown(column.Column.Name) is { Kind: ColumnKind.Vector, Datatype: null }
            ? column with
            {
                Column = column.Column with { Datatype = null },
            }
            : column;

    // Any value can be read as text, but only on request.
    private ParquetColumn? Fit(ParquetColumn column, ColumnKind kind) =>
        kind != ColumnKind.Text
        || column.Column.Kind == ColumnKind.Text
        || IsNeeded(column.Column.Name)
        || _request.PersonalData.Protects(column.Column.Name)
        || _becameText.ContainsKey(column.Column.Name)
            ? (
                AllowRounding(column) with
                {
                    IsExact = KeepsDigits(column.Column.Name),
                    KeepsScale = _request.Files[0].IsObjectKey,
                }
            ).As(kind)
            : null;

    private bool KeepsDigits(string name) =>
        _request.ColumnKinds.GetValueOrDefault(name, ColumnKind.Text) is not ColumnKind.Number;

    private DatasetColumn? FindKnown(string name) =>
        _request.AppendTo?.Schema.FirstOrDefault(c => c.Name == name);

    private ColumnKind? KnownKind(string name) => FindKnown(name)?.Kind;

    private bool IsNeeded(string name) =>
        _request.ColumnKinds.ContainsKey(name) || KnownKind(name) is not null;

    private void LeaveOut(ParquetFile file, string name, string reason)
    {
        if (IsNeeded(name))
            throw new InvalidInputException(
                $"{file.Name}: column '{name}' cannot be read: {reason}."
            );
        _columns.Remove(name);
        _leftOut.TryAdd(name, _request.Files.Count == 1 ? reason : $"{reason} ({file.Name})");
    }

    private void Try(ParquetFile file, ParquetColumn column)
    {
        var name = column.Column.Name;
        if (TryRead(file, Fit(column, _columns[name].Column.Kind) ?? column) is not { } why)
            return;
        if (
            _columns[name].Column.Kind is ColumnKind.Vector
            && _request.ColumnKinds.GetValueOrDefault(name) is not ColumnKind.Vector
            && (_request.AppendTo is null || IsNeeded(name))
            && column.As(ColumnKind.Tensor) is { } tensor
        )
        {
            if (TryRead(file, tensor) is { } problem)
                LeaveOut(file, name, problem);
            else
                _columns[name] = tensor;
            return;
        }
        if (
            (
                column.Column.Kind == ColumnKind.Integer
                || column.Type.Coding is ParquetCoding.Decimal
            )
            && !IsNeeded(name)
            && column.As(ColumnKind.Text) is { } text
            && TryRead(file, text) is null
        )
        {
            _columns[name] = text;
            _becameText.TryAdd(name, why);
        }
        else
            LeaveOut(file, name, why);
    }

    private string? TryRead(ParquetFile file, ParquetColumn column)
    {
        DatasetColumn[] schema = [column.Column];
        var buffer = new TableBuffer(schema, TableBuffer.CapacityFor(schema, _options));
        using var reader = new ParquetBatchReader(file, [column], buffer, _options);
        try
        {
            while (reader.Read() > 0) { }
            return null;
        }
        catch (UnreadColumnException e)
        {
            return e.Why;
        }
    }

    private void CheckRequested()
    {
        foreach (var name in _request.ColumnKinds.Keys)
            if (!_columns.ContainsKey(name))
                throw new InvalidInputException(
                    $"{_request.Files[0].Name}: a type was specified for column '{name}', which was not found. Available columns: {string.Join(", ", Schema.Select(c => $"'{c.Name}'"))}."
                );
        if (Schema.Count == 0 && _leftOut.Count > 0)
            throw new InvalidInputException(
                $"{_request.Files[0].Name}: none of its columns can be read: {string.Join("; ", Notes)}."
            );
    }
}

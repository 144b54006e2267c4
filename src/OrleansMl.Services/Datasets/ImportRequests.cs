using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Datasets;

/// <summary>Prepares the importer's input, for imports and their dry runs.</summary>
internal static class ImportRequests
{
    /// <summary>Returns the version that an append extends, with its complete manifest even if the dataset is private.</summary>
    /// <exception cref="NotFoundException">The dataset has no version.</exception>
    public static async Task<DatasetManifest> FindParentAsync(
        IDatasetGrain dataset,
        string name,
        PrivateDatasets privateDatasets,
        CancellationToken cancellationToken
    ) =>
        await (
            await privateDatasets.ContainsAsync(name, cancellationToken)
                ? dataset.GetAppendParentAsync(cancellationToken)
                : dataset.GetVersionAsync(version: null, cancellationToken)
        )
        ?? throw new NotFoundException(
            $"dataset '{name}' has no version to append to: import it first."
        );

    public static async Task<RepeatHandling> ChooseRepeatsAsync(
        string dataset,
        PrivateDatasets privateDatasets,
        CancellationToken cancellationToken
    ) =>
        await privateDatasets.ContainsAsync(dataset, cancellationToken)
            ? RepeatHandling.Spread
            : RepeatHandling.Analyze;

    public static DatasetImportRequest Create(
        ImportSpec import,
        IReadOnlyList<DatasetSourceFile> files,
        DatasetManifest? parent,
        PersonalDataPlan personalData,
        ErasedValues? erased,
        RepeatHandling repeats
    ) =>
        new()
        {
            Name = import.Dataset,
            Format = import.Options.Format,
            Files = files,
            Splits = import.Options.Splits ?? parent?.Splits ?? new SplitPolicy(),
            ColumnKinds = import.Options.ColumnKinds ?? new Dictionary<string, ColumnKind>(),
            Table = import.Options.Table ?? new TableOptions(),
            DatasetEncoding = import.DatasetEncoding,
            ClassNames = import.Options.ClassNames ?? [],
            SkipBadImages = import.Options.SkipBadImages,
            AppendTo = parent,
            Repeats = repeats,
            PersonalData = personalData,
            CreateFilter = erased is null ? null : schema => new RowEraser(erased, schema),
        };
}

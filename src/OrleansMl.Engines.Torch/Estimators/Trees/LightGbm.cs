using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Platform;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Bindings for LightGBM's native library, with the names and types of c_api.h. Each function returns 0, or -1 on error.</summary>
internal static unsafe partial class LightGbm
{
    /// <summary>C_API_DTYPE_FLOAT32.</summary>
    public const int Single = 0;

    /// <summary>C_API_DTYPE_FLOAT64.</summary>
    public const int Double = 1;

    /// <summary>C_API_DTYPE_INT32.</summary>
    public const int Integer = 2;

    /// <summary>C_API_PREDICT_RAW_SCORE.</summary>
    public const int RawScore = 1;

    private const string Library = "lib_lightgbm";

    /// <summary>Throws with installation instructions if the library cannot be loaded.</summary>
    public static void Require()
    {
        if (NativeLibrary.TryLoad(Library, typeof(LightGbm).Assembly, null, out _))
            return;

        // Invalid input is not retried.
        if (NativeLibraries.Find($"{Library}.*") is null)
            throw new InvalidInputException(NativeLibraries.MissingLightGbm)
            {
                Cause = ErrorCauses.UnsupportedPlatform,
            };

        throw new InvalidOperationException(
            OperatingSystem.IsWindows()
                ? "Boosted trees require the OpenMP runtime: install the Microsoft Visual C++ Redistributable (x64)."
                : "Boosted trees require the OpenMP runtime: install the package libgomp1 on each training machine."
        );
    }

    /// <summary>Throws the library's last error if a call failed.</summary>
    /// <exception cref="InvalidInputException">LightGBM rejects the settings or the data. Training is deterministic, so a retry would fail too.</exception>
    /// <exception cref="InvalidOperationException">It ran out of memory, which a retry may not.</exception>
    public static void Check(int result)
    {
        if (result == 0)
            return;
        var message = Marshal.PtrToStringUTF8(LGBM_GetLastError())?.Trim() ?? "";
        if (message.Contains("bad_alloc", StringComparison.Ordinal))
            throw new InvalidOperationException($"LightGBM: {message}");
        throw new InvalidInputException(
            $"LightGBM cannot train on this data with these settings; change the settings under 'trees'. LightGBM reports: {message}"
        );
    }

    [LibraryImport(Library)]
    private static partial nint LGBM_GetLastError();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_DatasetCreateFromMats(
        int count,
        void** data,
        int type,
        int* rows,
        int columns,
        int* isRowMajor,
        string parameters,
        nint reference,
        out nint dataset
    );

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_DatasetSetField(
        nint dataset,
        string field,
        void* data,
        int count,
        int type
    );

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_SampleIndices(
        int rows,
        string parameters,
        int* indices,
        out int count
    );

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_DatasetCreateFromSampledColumn(
        ReadOnlySpan<nint> values,
        ReadOnlySpan<nint> indices,
        int columns,
        ReadOnlySpan<int> valuesPerColumn,
        int sampledRows,
        int localRows,
        long allRows,
        string parameters,
        out nint dataset
    );

    [LibraryImport(Library)]
    public static partial int LGBM_DatasetPushRows(
        nint dataset,
        ReadOnlySpan<float> data,
        int type,
        int rows,
        int columns,
        int firstRow
    );

    [LibraryImport(Library)]
    public static partial int LGBM_DatasetFree(nint dataset);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_BoosterCreate(nint dataset, string parameters, out nint booster);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterAddValidData(nint booster, nint dataset);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterGetNumPredict(nint booster, int data, out long count);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterGetPredict(
        nint booster,
        int data,
        out long count,
        double* result
    );

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_BoosterLoadModelFromString(
        string text,
        out int iterations,
        out nint booster
    );

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterMerge(nint booster, nint before);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterGetEval(
        nint booster,
        int data,
        out int count,
        double* result
    );

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterFree(nint booster);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_BoosterResetParameter(nint booster, string parameters);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterUpdateOneIter(nint booster, out int isFinished);

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterUpdateOneIterCustom(
        nint booster,
        float* gradients,
        float* hessians,
        out int isFinished
    );

    [LibraryImport(Library)]
    public static partial int LGBM_BoosterSaveModelToString(
        nint booster,
        int first,
        int count,
        int importance,
        long room,
        out long length,
        byte* text
    );

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int LGBM_BoosterPredictForMat(
        nint booster,
        void* data,
        int type,
        int rows,
        int columns,
        int isRowMajor,
        int kind,
        int first,
        int count,
        string parameters,
        out long length,
        double* result
    );
}
